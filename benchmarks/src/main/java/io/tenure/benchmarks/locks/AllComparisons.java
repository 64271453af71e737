package io.tenure.benchmarks.locks;

import java.util.List;
import java.util.stream.Stream;

/// Runs all benchmarks of locks that the manual publishes, in one JVM. The first one on each store
/// warms up for one or two minutes, and the later ones find most of their code compiled. Any
/// arguments replace those of each benchmark, as in `--rounds=1`.
public final class AllComparisons {
  private static final String THREE = "postgresql,mariadb,redis";
  private static final String FIVE = THREE + ",etcd,zookeeper";
  private static final String SEVEN = FIVE + ",mongodb,consul";
  private static final String ALL = SEVEN + ",kubernetes,sqlite";

  private final List<String> overrides;

  private AllComparisons(List<String> overrides) {
    this.overrides = overrides;
  }

  /// Prints the tables, and writes the README's chart to `target/throughput.svg`.
  public static void main(String... args) throws Exception {
    new AllComparisons(List.of(args)).print();
    // The clients of some stores leave non-daemon threads behind.
    System.exit(0);
  }

  private void print() throws Exception {
    ArrivalComparison.TABLE.print(
        section(
            "Calls that arrive at random",
            FIVE,
            "--rates=100,300 --round-trip-ms=1 --warm-up=120"));
    ArrivalComparison.TABLE.print(
        section(
            "The same with new names",
            "mariadb,redis",
            "--names=new --rates=100 --round-trip-ms=1 --warm-up=20"));
    BusyLockComparison.TABLE.print(
        section("Busy locks", FIVE, "--round-trip-ms=1 --warm-up=30 --seconds=1.5 --rounds=5"));
    CrowdComparison.TABLE.print(
        section("24 clients", "postgresql", "--warm-up=20 --seconds=1.5 --rounds=5"));
    CrowdBenchmark.TABLE.print(
        section("Crowds", THREE, "--round-trip-ms=1 --warm-up=10 --seconds=15"));
    CasComparison.print(section("Handovers", THREE, "--warm-up=6 --seconds=0 --rounds=5"));
    // Each of the two libraries gets this warm-up.
    ThroughputComparison.print(
        section(
            "Free locks over a network",
            SEVEN,
            "--names=new --round-trip-ms=1 --warm-up=30 --seconds=1 --rounds=7"));
    // This chart replaces the earlier ones.
    ThroughputComparison.print(
        section("Free locks", ALL, "--names=new --warm-up=45 --seconds=1 --rounds=7"));
    ClientsComparison.TABLE.print(
        section("Eight clients", "mongodb", "--names=new --warm-up=8 --seconds=1 --rounds=5"));
    AttemptComparison.TABLE.print(
        section("Competing attempts", ALL, "--warm-up=8 --seconds=1 --rounds=7"));
    OverloadComparison.TABLE.print(
        section("An overloaded lock", ALL, "--round-trip-ms=1 --warm-up=3 --seconds=2 --rounds=3"));
  }

  /// Prints a heading, and returns the options of its benchmark.
  private Options section(String title, String stores, String arguments) {
    Stream<String> own = Stream.of(("--stores=" + stores + " " + arguments).split(" ", -1));
    String[] all = Stream.concat(own, overrides.stream()).toArray(String[]::new);
    System.out.printf("%n## %s%n%n`%s`%n%n", title, String.join(" ", all));
    return Options.parse(all);
  }
}
