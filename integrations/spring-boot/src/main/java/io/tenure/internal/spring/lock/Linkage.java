package io.tenure.internal.spring.lock;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.util.ClassUtils;

/**
 * Finds the members of Hibernate that classes of this package use, and that the application's
 * version lacks. The JVM would report one only in the middle of a refresh, which leaves the session
 * unusable. The class files are read, because a list of the members would fall behind the code.
 */
final class Linkage extends MethodVisitor {
  private final ClassLoader loader;
  private final SortedSet<String> missing = new TreeSet<>();

  private Linkage(ClassLoader loader) {
    super(SpringAsmInfo.ASM_VERSION);
    this.loader = loader;
  }

  /** Finds nothing in a native image, which has no class files. */
  static SortedSet<String> missing(ClassLoader loader, String... simpleNames) {
    Linkage linkage = new Linkage(loader);
    Stream.of(simpleNames).forEach(linkage::read);
    return linkage.missing;
  }

  private void read(String simpleName) {
    try (InputStream file = Linkage.class.getResourceAsStream(simpleName + ".class")) {
      if (file != null) {
        new ClassReader(file)
            .accept(
                new ClassVisitor(api) {
                  @Override
                  public MethodVisitor visitMethod(
                      int access,
                      String name,
                      String descriptor,
                      @Nullable String signature,
                      String @Nullable [] exceptions) {
                    return Linkage.this;
                  }
                },
                ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
      }
    } catch (IOException e) {
      throw new IllegalStateException("the class " + simpleName + " cannot be read", e);
    }
  }

  @Override
  public void visitTypeInsn(int opcode, String type) {
    check(type, "class", owner -> true);
  }

  @Override
  public void visitFieldInsn(int opcode, String type, String name, String descriptor) {
    check(
        type, name, owner -> owner.getField(name).getType().descriptorString().equals(descriptor));
  }

  @Override
  public void visitMethodInsn(
      int opcode, String type, String name, String descriptor, boolean isInterface) {
    check(
        type,
        name,
        owner -> {
          MethodHandles.Lookup lookup = MethodHandles.publicLookup().in(owner);
          MethodType signature = MethodType.fromMethodDescriptorString(descriptor, loader);
          if (name.equals("<init>")) {
            lookup.findConstructor(owner, signature);
          } else if (opcode == Opcodes.INVOKESTATIC) {
            lookup.findStatic(owner, name, signature);
          } else {
            lookup.findVirtual(owner, name, signature);
          }
          return owner.isInterface() == isInterface;
        });
  }

  /** Checks method references. */
  @Override
  public void visitInvokeDynamicInsn(
      String name, String descriptor, Handle bootstrap, Object... arguments) {
    for (Object argument : arguments) {
      if (argument instanceof Handle method) {
        int opcode =
            method.getTag() == Opcodes.H_INVOKESTATIC
                ? Opcodes.INVOKESTATIC
                : Opcodes.INVOKEVIRTUAL;
        visitMethodInsn(
            opcode, method.getOwner(), method.getName(), method.getDesc(), method.isInterface());
      }
    }
  }

  private interface Check {
    boolean passes(Class<?> owner) throws ReflectiveOperationException;
  }

  private void check(String type, String member, Check check) {
    if (type.startsWith("org/hibernate/") || type.startsWith("jakarta/persistence/")) {
      String name = type.replace('/', '.');
      boolean isPresent;
      try {
        isPresent = check.passes(Class.forName(name, false, loader));
      } catch (ReflectiveOperationException | TypeNotPresentException | LinkageError e) {
        isPresent = false;
      }
      if (!isPresent) {
        missing.add(ClassUtils.getShortName(name) + "." + member);
      }
    }
  }
}
