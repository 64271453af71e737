package io.tenure.internal.spring.job;

import io.tenure.spring.LeaderScheduled;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Finds out whether a job's annotation names a zone. Reflection cannot tell {@code zone = "UTC"}
 * from the default, so this class reads the class file.
 */
final class WrittenZone extends ClassVisitor {
  private final Method method;
  private boolean isMissing;

  private WrittenZone(Method method) {
    super(SpringAsmInfo.ASM_VERSION);
    this.method = method;
  }

  /** Returns true only if the method itself has the annotation, and the annotation has no zone. */
  static boolean isMissingOn(Method method) {
    Class<?> type = method.getDeclaringClass();
    WrittenZone search = new WrittenZone(method);
    try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
      if (file != null) {
        new ClassReader(file).accept(search, ClassReader.SKIP_CODE);
      }
      return search.isMissing;
    } catch (IOException | IllegalArgumentException e) {
      return false;
    }
  }

  @Override
  public @Nullable MethodVisitor visitMethod(
      int access, String name, String descriptor, String signature, String[] exceptions) {
    boolean isTheJob =
        name.equals(method.getName()) && descriptor.equals(Type.getMethodDescriptor(method));
    return isTheJob ? new Annotations() : null;
  }

  private final class Annotations extends MethodVisitor {
    Annotations() {
      super(SpringAsmInfo.ASM_VERSION);
    }

    @Override
    public @Nullable AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
      if (!descriptor.equals(Type.getDescriptor(LeaderScheduled.class))) {
        return null;
      }
      isMissing = true;
      return new AnnotationVisitor(api) {
        @Override
        public void visit(String attribute, Object value) {
          isMissing &= !attribute.equals("zone");
        }
      };
    }
  }
}
