package io.tenure.internal.spring.lock;

import io.tenure.spring.WithLock;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/**
 * The name templates of a {@link WithLock}, which are parsed once. The arguments of a call are
 * inserted as values and never evaluated as expressions. This class is thread-safe.
 */
final class LockNames {
  private static final SpelExpressionParser PARSER = new SpelExpressionParser();
  private static final ParameterNameDiscoverer PARAMETERS = new DefaultParameterNameDiscoverer();

  private final Method method;

  /** For each name, its literal texts and its expressions. */
  private final List<List<Expression>> templates;

  LockNames(Method method, List<String> texts) {
    if (texts.isEmpty() || texts.contains("")) {
      throw new IllegalArgumentException("the lock needs a name");
    }
    this.method = method;
    this.templates = texts.stream().map(LockNames::parse).toList();
    for (List<Expression> template : templates) {
      for (Expression part : template) {
        if (part instanceof SpelExpression expression) {
          checkVariables(expression.getAST());
        }
      }
    }
  }

  private static List<Expression> parse(String text) {
    Expression whole = PARSER.parseExpression(text, ParserContext.TEMPLATE_EXPRESSION);
    return whole instanceof CompositeStringExpression parts
        ? List.of(parts.getExpressions())
        : List.of(whole);
  }

  /**
   * Rejects a variable that is not a parameter, because a misspelled variable would be null in
   * every call.
   */
  private void checkVariables(SpelNode node) {
    List<String> named =
        List.of(Objects.requireNonNullElse(PARAMETERS.getParameterNames(method), new String[0]));
    if (node instanceof VariableReference) {
      String variable = node.toStringAST().substring(1);
      boolean isPosition =
          IntStream.range(0, method.getParameterCount())
              .anyMatch(i -> variable.matches("[ap]" + i));
      if (!isPosition && !named.contains(variable) && !variable.equals("this")) {
        throw new IllegalArgumentException(
            "#%s is none of the parameters %s; compile with -parameters, or write #p0"
                .formatted(variable, named));
      }
    }
    IntStream.range(0, node.getChildCount()).mapToObj(node::getChild).forEach(this::checkVariables);
  }

  /** Returns the names of one call, sorted and without duplicates. */
  List<String> evaluate(@Nullable Object target, @Nullable Object[] arguments) {
    EvaluationContext context =
        new MethodBasedEvaluationContext(target, method, arguments, PARAMETERS);
    SortedSet<String> names = new TreeSet<>();
    for (List<Expression> template : templates) {
      List<Object> values =
          template.stream().map(part -> present(part, part.getValue(context))).toList();
      if (values.size() == 1 && values.get(0) instanceof Collection<?> several) {
        several.forEach(element -> names.add(present(template.get(0), element).toString()));
      } else {
        names.add(values.stream().map(Object::toString).collect(Collectors.joining()));
      }
    }
    if (names.isEmpty()) {
      throw new IllegalArgumentException("@WithLock on " + method + ": the list of names is empty");
    }
    return List.copyOf(names);
  }

  private Object present(Expression source, @Nullable Object value) {
    if (value == null) {
      throw new IllegalArgumentException(
          "@WithLock on " + method + ": " + source.getExpressionString() + " is null");
    }
    return value;
  }
}
