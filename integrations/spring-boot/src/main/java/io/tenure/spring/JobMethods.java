package io.tenure.spring;

import io.tenure.internal.support.Causes;
import io.tenure.spi.ClientLog;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Map;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;

/** Finds the methods with {@link LeaderScheduled} in the class of a bean. */
final class JobMethods {
  private static final ClientLog log = ClientLog.of(LeaderScheduled.class);

  private JobMethods() {}

  /**
   * Returns the jobs of a class. Reflection fails if any method names an absent library, which must
   * not stop an application unless the class has a job.
   */
  static Map<Method, LeaderScheduled> of(Class<?> type) {
    try {
      return reflect(type);
    } catch (LinkageError | IllegalStateException | TypeNotPresentException e) {
      if (existInClassFiles(type)) {
        throw new SetupException(
            "the jobs of " + type.getName() + " cannot be read: " + Causes.message(e), e);
      }
      return Map.of();
    }
  }

  /** Tells whether a class has jobs, and never throws. */
  static boolean existIn(Class<?> type) {
    try {
      return !reflect(type).isEmpty();
    } catch (LinkageError | IllegalStateException | TypeNotPresentException e) {
      return existInClassFiles(type);
    }
  }

  private static Map<Method, LeaderScheduled> reflect(Class<?> type) {
    return AnnotationUtils.isCandidateClass(type, LeaderScheduled.class)
        ? MethodIntrospector.selectMethods(
            type,
            (Method method) ->
                AnnotatedElementUtils.findMergedAnnotation(method, LeaderScheduled.class))
        : Map.of();
  }

  private static boolean existInClassFiles(Class<?> type) {
    var readers = new SimpleMetadataReaderFactory(type.getClassLoader());
    for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
      try {
        if (readers
            .getMetadataReader(each.getName())
            .getAnnotationMetadata()
            .hasAnnotatedMethods(LeaderScheduled.class.getName())) {
          return true;
        }
      } catch (IOException e) {
        log.debug("the class {} has no file, probably because it is generated", each.getName(), e);
      }
    }
    return false;
  }
}
