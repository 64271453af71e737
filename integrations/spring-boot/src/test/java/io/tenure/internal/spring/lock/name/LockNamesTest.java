package io.tenure.internal.spring.lock.name;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.lang.reflect.Method;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.util.ReflectionUtils;

@SuppressWarnings("EqualsHashCode") // A lock's name depends only on the hash code of these keys.
class LockNamesTest {
  private final List<String> warnings = new ArrayList<>();

  private final StaticListableBeanFactory beans = new StaticListableBeanFactory();

  private int maxNames = 16;

  private LockNames template(String... texts) {
    Method method = ReflectionUtils.findMethod(getClass(), "locked", Object.class);
    return new LockNames(method, List.of(texts), beans, warnings::add);
  }

  void locked(Object id) {}

  private List<String> names(String template, Object id) {
    return template(template).evaluate(this, new Object[] {id}, () -> maxNames);
  }

  @Test
  void aListInATemplateLocksEachElement() {
    assertThat(names("accounts/#{#id}", List.of(1, 2))).containsExactly("accounts/1", "accounts/2");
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
  void aCollectionWithItsOwnTextLocksThatToo() {
    Basket basket = new Basket();
    basket.add(7);
    assertThat(names("a/#{#id}", basket)).containsExactly("a/7", "a/basket-7");
    assertThat(names("#{#id}", basket)).containsExactly("7");

    String prefix = "x".repeat(250);
    assertThat(names(prefix + "#{#id}", basket)).containsExactly(prefix + "7");
    assertThat(names("#{#id}/#{new int[] {1}}", basket)).containsExactly("7/1");

    IntStream.range(0, 15).forEach(basket::add);
    assertThat(names("a/#{#id}", basket)).hasSize(16);
  }

  @Test
  void aNullElementAndACallWithoutAnyNameAreRefused() {
    assertThatThrownBy(() -> names("a/#{#id}", Arrays.asList(1, null)))
        .hasMessageContainingAll("LockNamesTest.locked", "#id is null", "leave nulls out");
    assertThatThrownBy(() -> names("#{#id}", List.of())).hasMessageContaining("is empty");
  }

  static final class Hashed {
    @Override
    public int hashCode() {
      return 42;
    }
  }

  static final class HashedByClass {
    @Override
    public int hashCode() {
      return getClass().hashCode();
    }
  }

  record Key(Object part) {}

  static final class Folder {
    final Set<String> tags = new HashSet<>(List.of("a", "b"));
    final Set<Object> children = new HashSet<>(List.of(this, new Endless()));
    final byte[] content = {1};
    final List<Object> unreadable = Collections.unmodifiableList(new Unreadable());

    @Override
    public String toString() {
      return "Folder[id=7, owner=jane.Doe@abc.example]";
    }
  }

  static final class Endless {
    @Override
    public String toString() {
      return fail("the text of a hidden part was asked for");
    }
  }

  static final class Unreadable extends AbstractList<Object> {
    @Override
    public Object get(int index) {
      throw new IllegalStateException("there is no session");
    }

    @Override
    public int size() {
      return 1;
    }
  }

  static Stream<Object> reliableKeys() {
    return Stream.of(
        "john.Doe@cafe.com",
        new Hashed(),
        new Date(0),
        new Folder(),
        new Key("jane.Doe@abc.example"),
        new Key(new Hashed()),
        new Key(List.of(2, 1)),
        new Key(Set.of("one, two")),
        new Key(EnumSet.allOf(Size.class)),
        new Key(Collections.unmodifiableSet(EnumSet.allOf(Size.class))),
        new Key(Collections.unmodifiableSet(new TreeSet<>(Set.of(1, 2)))),
        new EnumMap<>(Map.of(Size.SMALL, 1, Size.LARGE, 2)),
        new TreeMap<>(Map.of("a", 1, "b", 2)),
        new TreeMap<>(Map.of("a", 1, "b", 2)).descendingMap(),
        Collections.unmodifiableMap(new TreeMap<>(Map.of("a", 1, "b", 2))));
  }

  @ParameterizedTest
  @MethodSource("reliableKeys")
  void aKeyWithAReliableTextHasThatOneName(Object key) {
    assertThat(names("a/#{#id}", key)).containsExactly("a/" + key);
    assertThat(warnings).isEmpty();
  }

  static Stream<Arguments> unreliableKeys() {
    Map<String, Object> request = new LinkedHashMap<>(Map.of("shop", 1, "items", List.of(1, 2)));
    return Stream.of(
        arguments(new Key(new long[0]), "identity hash code of a long[]"),
        arguments(new Key(Optional.of(List.of(new Key(new Object())))), "identity hash code"),
        arguments(Map.entry(1, new Object()), "identity hash code"),
        arguments(new HashedByClass(), "identity hash code"),
        arguments(new Key(new Sku("shirt", Size.SMALL, 1)), "with an enum"),
        arguments(request, "unsorted java.util.LinkedHashMap"),
        arguments(List.of(new Key(request)), "unsorted"),
        arguments(Map.of(1, new Hashed(), 2, new Hashed()), "unsorted"),
        arguments(Collections.unmodifiableMap(request), "unsorted"),
        arguments(new Document(request), "unsorted"),
        arguments(new Key(Set.of(new Key(1), new Key(2))), "unsorted"),
        arguments(new Key(Set.of(Size.values())), "unsorted"),
        arguments(new Key(new HashSet<>(Set.of(Size.values()))), "unsorted"));
  }

  @ParameterizedTest
  @MethodSource("unreliableKeys")
  void aKeyWhoseTextCanDifferBetweenEqualValuesIsRefused(Object key, String reason) {
    assertThatThrownBy(() -> names("a/#{#id}", key))
        .hasMessageContainingAll("LockNamesTest.locked", reason, "name the fields");
    assertThat(names("a/#{#id.toString()}", key)).containsExactly("a/" + key);
  }

  enum Size {
    SMALL,
    LARGE
  }

  /// Each JVM gives an enum another hash code, which `jvm` imitates.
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
    assertThat(names("a/#{#id}", IntStream.range(0, limit).boxed().toList())).hasSize(limit);
    for (Object ids :
        List.of(
            IntStream.rangeClosed(0, limit).boxed().toList(), IntStream.range(0, 1000).toArray())) {
      assertThatThrownBy(() -> names("a/#{#id}", ids))
          .hasMessageContainingAll(
              "LockNamesTest.locked", "more than " + limit + " names", "split the list");
    }
  }

  @Test
  void theLimitCountsAllNames() {
    String[] fixed = IntStream.range(0, 16).mapToObj("a/%d"::formatted).toArray(String[]::new);
    assertThat(template(fixed).evaluate(this, new Object[1], () -> 16)).hasSize(16);

    Object[] eight = {IntStream.range(0, 8).boxed().toList()};
    assertThat(template("a/#{#id}", "b/#{#id}").evaluate(this, eight, () -> 16)).hasSize(16);
    assertThatThrownBy(() -> template("a/#{#id}", "b/#{#id}", "c").evaluate(this, eight, () -> 16))
        .hasMessageContaining("more than 16 names");
  }

  static final class Sizes {
    final Set<Size> sizes = Set.of(Size.SMALL);
    final transient int jvm;

    Sizes(int jvm) {
      this.jvm = jvm;
    }

    @Override
    public int hashCode() {
      return jvm;
    }
  }

  @Test
  void anEnumInASetGivesAnIdASecondNameToo() {
    assertThat(names("#{#id}", new Sizes(1))).containsAnyElementsOf(names("#{#id}", new Sizes(2)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"#id", "'accounts/' + #id", "accounts/{id}", "a/#p0", "#root.args"})
  void theSpellingsOfOtherAnnotationsAreRefused(String name) {
    assertThatThrownBy(() -> template(name)).hasMessageContainingAll("plain text", "write #{#");
  }

  private LockNames ofTenant(String... texts) {
    Method method =
        ReflectionUtils.findMethod(getClass(), "lockedInTenant", Object.class, Object.class);
    return new LockNames(method, List.of(texts), beans, warnings::add);
  }

  void lockedInTenant(Object tenant, Object id) {}

  @ParameterizedTest
  @CsvSource({
    "lock:{id}:#{#id}, lock:{id}:7",
    "#{#id.intValue()}/#id, 7/#id",
    "{id}:#{#p1}, {id}:7",
    "{p1}:#{#id}, {p1}:7",
    "#id.#{#a1 + 1}, #id.8",
    "#id[#{#id}], #id[7]",
    "{tenant}.{id}.#{#tenant + #id}, {tenant}.{id}.acme7"
  })
  void theBareNameOfAParameterThatTheNameUsesIsALabel(String template, String name) {
    assertThat(ofTenant(template).evaluate(this, new Object[] {"acme", 7}, () -> 16))
        .containsExactly(name);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tenants/#tenant/orders/#{#id}",
        "tenants/#{#p0}/orders/{id}",
        "{id}/{tenant}/#{#id}",
        "#id.from/#{#id.to}",
        "{id.from}/#{#id.to}",
        "#id?.from/#{#id.to}",
        "#id[0]/#{#id[1]}",
        "#root/#{#id}"
      })
  void aSlipBesideAnExpressionIsRefused(String name) {
    assertThatThrownBy(() -> ofTenant(name)).hasMessageContaining("plain text");
  }

  @Test
  void anExpressionInAnotherNameMakesNoLabel() {
    assertThatThrownBy(() -> ofTenant("a/#{#id}", "b/{id}")).hasMessageContaining("'b/{id}'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"accounts/#id", "accounts/{id}"})
  void theRemedyKeepsTheNameOfTheOtherReplicas(String old) {
    String kept = "#{'" + old + "'}";

    assertThatThrownBy(() -> template(old)).hasMessageContaining(kept);
    assertThat(template("accounts/#{#id}", kept).evaluate(this, new Object[] {7}, () -> 16))
        .containsExactlyInAnyOrder("accounts/7", old);
  }

  @Test
  void textThatSpellsNoParameterIsAName() {
    assertThat(names("{shop} #idle/#{#id}", 7)).containsExactly("{shop} #idle/7");
  }
}
