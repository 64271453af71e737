package io.tenure.internal.cas;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class SizeAdviceTest {
  private final List<String> lines = new ArrayList<>();
  private final SizeAdvice advice = new SizeAdvice("Redis", lines::add);

  private void writeAllBuckets(int rows) {
    Row row = new Row("name", 1, Row.NONE, Row.NONE, "");
    Bucket bucket = new Bucket(1, Collections.nCopies(rows, row));
    Keys.of(false).buckets().forEach(key -> advice.written(key, bucket));
  }

  @Test
  void neitherLocksNorRepeatedWritesCount() {
    writeAllBuckets(19);
    writeAllBuckets(19);

    assertThat(lines).isEmpty();
  }

  @Test
  void theAdviceIsGivenOnceEvenIfTheStoreShrinksAndGrowsAgain() {
    writeAllBuckets(20);
    writeAllBuckets(0);
    writeAllBuckets(40);

    assertThat(lines).singleElement().asString().contains("Redis", "5000 cells", "PostgreSQL");
  }
}
