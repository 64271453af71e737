package io.tenure.benchmarks.locks;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.util.concurrent.atomic.LongAdder;
import javax.sql.DataSource;

/** Adds up how long statements and commits take: the server, its disk, and the way there. */
final class DriverTime {
  private final LongAdder nanos = new LongAdder();

  /** Returns a source whose connections are measured. */
  DataSource of(DataSource pool) {
    return (DataSource) measured(DataSource.class, pool);
  }

  /** The time since the previous call. */
  long takeNanos() {
    return nanos.sumThenReset();
  }

  private Object measured(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          boolean sends = sends(method);
          long begun = sends ? System.nanoTime() : 0;
          try {
            Object result = method.invoke(target, arguments);
            Class<?> returned = method.getReturnType();
            return returned == Connection.class || Statement.class.isAssignableFrom(returned)
                ? measured(returned, result)
                : result;
          } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
          } finally {
            if (sends) {
              nanos.add(System.nanoTime() - begun);
            }
          }
        });
  }

  private static boolean sends(Method method) {
    return method.getName().startsWith("execute") || method.getName().equals("commit");
  }
}
