package io.tenure.internal.spring.lock.name;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.Expression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;

/// Refuses a name template that misspells a parameter of its method, or spells it as plain text.
final class TemplateCheck {
  /// A variable as `@Cacheable` or a path spells it, and the start of its property or index.
  private static final Pattern VARIABLE = Pattern.compile("[#{](\\w+)(\\??\\.\\w|\\[.)?");

  private final List<String> parameterNames;

  /// The position of the parameter for each variable, such as `id`, `p0` and `a0`.
  private final Map<String, Integer> positions = new HashMap<>();

  TemplateCheck(Method method, ParameterNameDiscoverer parameters) {
    parameterNames =
        List.of(Objects.requireNonNullElse(parameters.getParameterNames(method), new String[0]));
    for (int i = 0; i < method.getParameterCount(); i++) {
      positions.put("a" + i, i);
      positions.put("p" + i, i);
    }
    parameterNames.forEach(name -> positions.put(name, parameterNames.indexOf(name)));
  }

  /// Checks the literal texts and the expressions of one name.
  void check(List<Expression> template) {
    Set<Integer> used = new HashSet<>();
    for (Expression part : template) {
      if (part instanceof SpelExpression expression) {
        collectParameters(expression.getAST(), used);
      }
    }
    template.stream()
        .filter(part -> !(part instanceof SpelExpression))
        .forEach(literal -> checkLiteral(literal.getExpressionString(), used));
  }

  /// Rejects a variable that is not a parameter, because a misspelled variable would be null in
  /// every call.
  private void collectParameters(SpelNode node, Set<Integer> used) {
    if (node instanceof VariableReference) {
      String variable = node.toStringAST().substring(1);
      Integer position = positions.get(variable);
      if (position != null) {
        used.add(position);
      } else if (!variable.equals("this")) {
        throw new IllegalArgumentException(
            "#%s is none of the parameters %s; compile with -parameters, or write #p0"
                .formatted(variable, parameterNames));
      }
    }
    for (int i = 0; i < node.getChildCount(); i++) {
      collectParameters(node.getChild(i), used);
    }
  }

  /// Refuses the spelling of `@Cacheable` or of a path, which is plain text here. The bare name of
  /// a parameter that an expression uses is only a label, such as a hash tag of Redis.
  private void checkLiteral(String text, Set<Integer> used) {
    Matcher variables = VARIABLE.matcher(text);
    while (variables.find()) {
      String variable = variables.group(1);
      Integer position = positions.get(variable);
      boolean isLabel = variables.group(2) == null && used.contains(position);
      if (!isLabel && (position != null || variable.equals("root"))) {
        throw new IllegalArgumentException(
            "'%1$s' is plain text, so all calls share one lock: write #{#%2$s} for a lock for each value. If replicas run with this name, keep that as a second name until all are updated, with the text written as #{'%1$s'}, because the two names do not exclude each other"
                .formatted(text, variable));
      }
    }
  }
}
