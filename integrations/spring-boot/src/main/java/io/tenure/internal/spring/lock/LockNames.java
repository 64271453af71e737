package io.tenure.internal.spring.lock;

import static io.tenure.internal.queue.InternalClient.MAX_NAMES;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.internal.queue.InternalClient;
import io.tenure.spring.WithLock;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.BeanResolver;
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
  private static final Pattern VARIABLE = Pattern.compile("[#{](\\w+)");

  // The limit of a lock's name.
  private static final int MAX_BYTES = 255;

  private final Method method;
  private final BeanResolver beans;
  private final Consumer<String> warnings;

  /** For each name, its literal texts and its expressions. */
  private final List<List<Expression>> templates;

  LockNames(Method method, List<String> texts, BeanFactory beans, Consumer<String> warnings) {
    if (texts.isEmpty() || texts.contains("")) {
      throw new IllegalArgumentException("the lock needs a name");
    }
    this.method = method;
    this.beans = new BeanFactoryResolver(beans);
    this.warnings = warnings;
    this.templates = texts.stream().map(LockNames::parse).toList();
    for (List<Expression> template : templates) {
      for (Expression part : template) {
        if (part instanceof SpelExpression expression) {
          checkVariables(expression.getAST());
        } else {
          checkLiteral(part.getExpressionString());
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
    if (node instanceof VariableReference) {
      String variable = node.toStringAST().substring(1);
      if (!isParameter(variable) && !variable.equals("this")) {
        throw new IllegalArgumentException(
            "#%s is none of the parameters %s; compile with -parameters, or write #p0"
                .formatted(variable, parameterNames()));
      }
    }
    IntStream.range(0, node.getChildCount()).mapToObj(node::getChild).forEach(this::checkVariables);
  }

  private boolean isParameter(String variable) {
    return parameterNames().contains(variable)
        || IntStream.range(0, method.getParameterCount())
            .anyMatch(i -> variable.matches("[ap]" + i));
  }

  private List<String> parameterNames() {
    return List.of(Objects.requireNonNullElse(PARAMETERS.getParameterNames(method), new String[0]));
  }

  /** Warns about the spelling of {@code @Cacheable} or of a path, which is plain text here. */
  private void checkLiteral(String text) {
    Matcher variables = VARIABLE.matcher(text);
    while (variables.find()) {
      String variable = variables.group(1);
      if (isParameter(variable) || variable.equals("root")) {
        warnings.accept(
            "'%s' is plain text, so all calls share one lock: write #{#%s} for a lock for each value"
                .formatted(text, variable));
      }
    }
  }

  /**
   * Returns the names of one call, sorted and without duplicates. Whether a call is refused does
   * not depend on the store.
   *
   * @param maxNames how many names the store takes together
   */
  CallNames evaluate(@Nullable Object target, @Nullable Object[] arguments, IntSupplier maxNames) {
    MethodBasedEvaluationContext context =
        new MethodBasedEvaluationContext(target, method, arguments, PARAMETERS);
    context.setBeanResolver(beans);
    List<List<Object>> allValues = new ArrayList<>();
    SortedSet<String> names = new TreeSet<>();
    SortedSet<String> whole = new TreeSet<>();
    List<String> redundant = new ArrayList<>();
    boolean allStable = true;
    boolean allNamed = true;
    for (List<Expression> template : templates) {
      List<Object> values =
          template.stream().map(part -> present(part, part.getValue(context))).toList();
      allValues.add(values);
      Optional<List<String>> unexpanded = unexpanded(values);
      List<String> expanded;
      try {
        expanded = expand(template, values, this::texts, MAX_NAMES);
      } catch (IllegalArgumentException e) {
        expanded = unexpanded.orElseThrow(() -> e);
        allNamed = false;
      }
      names.addAll(expanded);
      if (!expanded.isEmpty() && values.stream().noneMatch(LockNames::namesItself)) {
        unexpanded.ifPresent(redundant::addAll);
      }
      whole.addAll(unexpanded.orElse(expanded));
      allStable &= unexpanded.isPresent();
    }
    redundant.removeAll(names);
    names.addAll(whole);
    if (names.isEmpty()) {
      throw new IllegalArgumentException("@WithLock on " + method + ": the list of names is empty");
    }
    if (names.size() <= MAX_NAMES) {
      return allNamed
          ? new CallNames(List.copyOf(names), List.copyOf(names), redundant)
          : withElements(names, allValues, maxNames.getAsInt());
    }
    if (whole.size() > MAX_NAMES || !allStable) {
      throw new IllegalArgumentException(
          "@WithLock on %s: the arguments yield more than %d names, which is the limit: pass at most %d elements in one call"
              .formatted(method, MAX_NAMES, MAX_NAMES - 1));
    }
    return withElements(whole, allValues, maxNames.getAsInt());
  }

  /**
   * A text such as {@code basket-7} may be all that two calls for one collection have in common.
   */
  private static boolean namesItself(Object value) {
    return value instanceof Collection<?> several
        && !value.toString().equals(Arrays.toString(several.toArray()));
  }

  /**
   * Adds the name of each element that has one to the names that older replicas take, if they all
   * fit into one write.
   */
  private CallNames withElements(
      SortedSet<String> ofOlderReplicas, List<List<Object>> values, int maxNames) {
    SortedSet<String> names = new TreeSet<>(ofOlderReplicas);
    for (int i = 0; i < templates.size(); i++) {
      names.addAll(expand(templates.get(i), values.get(i), this::textsOfNamed, maxNames));
    }
    if (names.size() > maxNames) {
      warnings.accept(
          "a list in the lock's name exceeds the limit of %d locks per call, so the call takes one lock named after the list's whole text instead of one lock per element, and other calls for the same elements can run at the same time: split the list"
              .formatted(maxNames));
      return CallNames.of(ofOlderReplicas);
    }
    if (names.removeIf(name -> !ofOlderReplicas.contains(name) && !InternalClient.isName(name))) {
      warnAboutUnnamed();
    }
    return new CallNames(List.copyOf(names), List.copyOf(ofOlderReplicas), List.of());
  }

  private void warnAboutUnnamed() {
    warnings.accept(
        "a list in the lock's name has an element that is null, has no toString() or gives no valid name, so that element is not locked: leave it out, or pass a list of ids");
  }

  /** Returns a name for each combination of elements, but stops soon after the limit. */
  private static List<String> expand(
      List<Expression> template,
      List<Object> values,
      BiFunction<Expression, Object, List<String>> toTexts,
      int maxNames) {
    List<String> names = List.of("");
    for (int i = 0; i < values.size(); i++) {
      List<String> texts = toTexts.apply(template.get(i), values.get(i));
      names =
          names.stream()
              .flatMap(start -> texts.stream().map(start::concat))
              .distinct()
              .limit(maxNames + 1L)
              .toList();
    }
    return names;
  }

  private List<String> textsOfNamed(Expression source, Object value) {
    return new NameValues(source.getExpressionString(), warnings)
        .textsOfNamed(value, this::warnAboutUnnamed);
  }

  private List<String> texts(Expression source, Object value) {
    try {
      return new NameValues(source.getExpressionString(), warnings).texts(value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("@WithLock on " + method + ": " + e.getMessage(), e);
    }
  }

  /**
   * Returns the names with the whole text of each list, such as {@code accounts/[1, 2]}, if they
   * are usable. Replicas with an older version of Tenure take only those, so every call takes them
   * too.
   */
  private static Optional<List<String>> unexpanded(List<Object> values) {
    Collection<?> all =
        values.size() == 1 && values.get(0) instanceof Collection<?> several ? several : values;
    if (!all.stream().allMatch(NameValues::isStable)) {
      return Optional.empty();
    }
    List<String> texts = all.stream().map(Object::toString).toList();
    List<String> names = values.size() == 1 ? texts : List.of(String.join("", texts));
    return names.stream().allMatch(name -> name.getBytes(UTF_8).length <= MAX_BYTES)
        ? Optional.of(names)
        : Optional.empty();
  }

  private Object present(Expression source, @Nullable Object value) {
    if (value == null) {
      throw new IllegalArgumentException(
          "@WithLock on " + method + ": " + source.getExpressionString() + " is null");
    }
    return value;
  }
}
