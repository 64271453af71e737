package io.tenure.internal.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.util.ReflectionUtils;

class LockNamesTest {
  private final List<String> warnings = new ArrayList<>();

  private final StaticListableBeanFactory beans = new StaticListableBeanFactory();

  private int maxNames = 16;

  private LockNames template(String text) {
    Method method = ReflectionUtils.findMethod(getClass(), "locked", Object.class);
    return new LockNames(method, List.of(text), beans, warnings::add);
  }

  void locked(Object id) {}

  private List<String> names(String template, Object id) {
    return template(template).evaluate(this, new Object[] {id}, () -> maxNames).locked();
  }

  @Test
  void aListInATemplateLocksEachElementAndTheNameOfOlderVersions() {
    assertThat(names("accounts/#{#id}", List.of(1, 2)))
        .containsExactly("accounts/1", "accounts/2", "accounts/[1, 2]");
    assertThat(names("accounts/#{#id}", List.of())).containsExactly("accounts/[]");
    assertThat(names("#{#id}", List.of("b", "a"))).containsExactly("a", "b");
    assertThat(warnings).isEmpty();
  }

  @Test
  void aNameCanReferToABeanButAnArgumentCannot() {
    beans.addBean("size", Size.SMALL);
    assertThat(names("#{@size.name}/#{#id}", "#{@size}")).containsExactly("SMALL/#{@size}");
  }

  @Test
  void anArrayLocksEachElement() {
    assertThat(names("accounts/#{#id}", new long[] {1, 2}))
        .containsExactly("accounts/1", "accounts/2");
    assertThat(names("#{#id}", new String[] {"a", "b"})).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 64})
  void aListThatIsTooLongKeepsItsWholeTextWithAWarning(int limit) {
    maxNames = limit;
    assertThat(names("a/#{#id}", IntStream.range(1, limit).boxed().toList())).hasSize(limit);
    assertThat(warnings).isEmpty();

    List<Integer> many = IntStream.range(0, limit).boxed().toList();
    assertThat(names("a/#{#id}", many)).containsExactly("a/" + many);
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("exceeds the limit of " + limit + " locks");
  }

  @Test
  void aWholeTextThatIsNoValidNameIsLeftOut() {
    List<String> ids = List.of("x".repeat(200), "y".repeat(200));
    assertThat(names("a/#{#id}", ids)).containsExactly("a/" + ids.get(0), "a/" + ids.get(1));
  }

  @Test
  void aValueWithoutATextIsRefused() {
    for (Object id : List.of(new Object(), List.of(new Object()), new byte[] {1})) {
      assertThatThrownBy(() -> names("accounts/#{#id}", id))
          .hasMessageContainingAll("#id is a ", "has no toString()");
    }
  }

  @SuppressWarnings("serial")
  static final class Basket extends ArrayList<Object> {
    @Override
    public String toString() {
      return "basket-7";
    }
  }

  @Test
  void aTextIsRedundantOnlyIfItJustListsAFewElements() {
    maxNames = 64;
    Basket basket = new Basket();
    basket.add(1);

    assertThat(redundant(List.of(1, 2))).containsExactly("a/[1, 2]");
    assertThat(List.of(1, basket, List.of(), IntStream.range(0, 16).boxed().toList()))
        .allSatisfy(id -> assertThat(redundant(id)).isEmpty());
  }

  private List<String> redundant(Object id) {
    return template("a/#{#id}").evaluate(this, new Object[] {id}, () -> maxNames).redundant();
  }

  @Test
  void elementsWithoutANameAreSkippedWithAWarning() {
    Basket basket = new Basket();
    basket.addAll(List.of(new Object(), "x".repeat(300), "two\nlines", 7));

    assertThat(names("a/#{#id}", Arrays.asList(1, null))).containsExactly("a/1", "a/[1, null]");
    assertThat(names("a/#{#id}", basket)).containsExactly("a/7", "a/basket-7");
    assertThat(warnings).hasSize(3).allMatch(warning -> warning.contains("is not locked"));
    assertThatThrownBy(() -> names("#{#id}", Arrays.asList(1, null)))
        .hasMessageContaining("is null");
  }

  static final class Hashed {
    @Override
    public int hashCode() {
      return 42;
    }
  }

  record Wrapped(long[] parts) {}

  @Test
  void aTextWithAHashCodeIsKeptWithAWarning() {
    assertThat(names("#{#id}", "john.Doe@cafe.com")).hasSize(1);
    assertThat(warnings).isEmpty();

    assertThat(names("#{#id}", new Hashed())).containsExactly(Hashed.class.getName() + "@2a");
    names("#{#id}", new Wrapped(new long[0]));
    assertThat(warnings).hasSize(2).allMatch(warning -> warning.contains("hash code"));
  }

  enum Size {
    SMALL,
    LARGE
  }

  /** Each JVM gives an enum another hash code, which {@code jvm} imitates. */
  static final class Sku {
    final String article;
    final Size size;
    final transient int jvm;

    Sku(String article, Size size, int jvm) {
      this.article = article;
      this.size = size;
      this.jvm = jvm;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Sku sku && article.equals(sku.article) && size == sku.size;
    }

    @Override
    public int hashCode() {
      return Objects.hash(article, size, jvm);
    }
  }

  @Test
  void anIdWithAnEnumGetsASecondNameOnWhichAllReplicasAgree() {
    Sku sku = new Sku("shirt", Size.SMALL, 1);
    List<String> names = names("n/#{#id}", sku);

    assertThat(names)
        .contains("n/" + sku)
        .containsAnyElementsOf(names("n/#{#id}", new Sku("shirt", Size.SMALL, 2)))
        .doesNotContainAnyElementsOf(names("n/#{#id}", new Sku("shirt", Size.LARGE, 1)))
        .doesNotContainAnyElementsOf(names("n/#{#id}", new Sku("sock", Size.SMALL, 1)));
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 64})
  void tooManyNamesAreRefusedWithTheMethodAndTheLimit(int limit) {
    maxNames = limit;
    for (Object ids :
        List.of(IntStream.range(1000, 1050).boxed().toList(), IntStream.range(0, 17).toArray())) {
      assertThatThrownBy(() -> names("a/#{#id}", ids))
          .hasMessageContainingAll("LockNamesTest.locked", "more than 16 names");
    }
  }

  @Test
  void theSpellingsOfOtherAnnotationsAreOneLockWithAWarning() {
    template("channel #general/#{#id}");
    assertThat(warnings).isEmpty();

    assertThat(names("#id", 7)).containsExactly("#id");
    template("'accounts/' + #id");
    template("accounts/{id}");
    assertThat(warnings).hasSize(3).allMatch(warning -> warning.contains("write #{#id}"));
  }
}
