package io.tenure.fencing;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;

/// Proxies of JDBC's interfaces, for tests that observe a connection or make it fail.
final class Proxies {
  private Proxies() {}

  static <T> T of(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(Proxies.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  interface Rewrite {
    String apply(String sql) throws SQLException;
  }

  /// Returns a view that passes each statement to the function before it prepares the result.
  static Connection rewriting(Connection real, Rewrite rewrite) {
    return of(
        Connection.class,
        (_, method, arguments) -> {
          if (method.getName().equals("prepareStatement")) {
            arguments[0] = rewrite.apply((String) arguments[0]);
          }
          return call(real, method, arguments);
        });
  }

  /// Returns a view in which one method of the metadata gives another answer.
  static Connection reporting(Connection real, String method, String answer) {
    return of(
        Connection.class,
        (_, called, arguments) -> {
          Object result = call(real, called, arguments);
          return result instanceof DatabaseMetaData metaData
              ? answering(DatabaseMetaData.class, metaData, method, answer)
              : result;
        });
  }

  private static <T> T answering(Class<T> type, T real, String name, Object answer) {
    return of(
        type,
        (_, method, arguments) ->
            method.getName().equals(name) ? answer : call(real, method, arguments));
  }

  /// Calls the real object, and throws its original exception.
  static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
