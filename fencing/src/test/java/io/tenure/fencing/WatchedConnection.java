package io.tenure.fencing;

import static io.tenure.fencing.Proxies.call;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// A connection that records its transactions, and fails at a given step.
final class WatchedConnection {
  /// Throws instead of a step, or does nothing.
  interface Fault {
    void before(String step) throws SQLException;
  }

  /// The ends and modes of transactions, and the first word of each executed statement.
  final List<String> steps = new ArrayList<>();

  private final Connection target;
  private final Fault fault;

  WatchedConnection(Connection target, Fault fault) {
    this.target = target;
    this.fault = fault;
  }

  Connection proxy() {
    return Proxies.of(Connection.class, this::onConnection);
  }

  /// A connection that reports another product name.
  static Connection called(String product, Connection target) {
    return Proxies.reporting(target, "getDatabaseProductName", product);
  }

  private Object onConnection(Object self, Method method, Object[] arguments) throws Throwable {
    switch (method.getName()) {
      case "commit", "close" -> step(method.getName());
      case "rollback" -> step(arguments == null ? "rollback" : "rollback to savepoint");
      case "setAutoCommit" -> step("autocommit " + arguments[0]);
      default -> {}
    }
    Object result = call(target, method, arguments);
    if (result instanceof PreparedStatement statement) {
      String word = ((String) arguments[0]).split(" ", 2)[0];
      return Proxies.of(
          PreparedStatement.class,
          (_, called, values) -> {
            if (called.getName().startsWith("execute")) {
              step(word);
            }
            return call(statement, called, values);
          });
    }
    return result;
  }

  private void step(String step) throws SQLException {
    steps.add(step);
    fault.before(step);
  }
}
