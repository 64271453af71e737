package io.tenure.redis;

import static io.tenure.internal.testkit.Logs.logOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CellWrite;
import io.tenure.CoordinationClient;
import io.tenure.Expected;
import io.tenure.testkit.server.NeedsStore;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsStore("redis")
@Tag("full")
class ManyCellsTest {
  private static final String LOGGER = "WARN io.tenure.StoreSize";
  private static final int CELLS_PER_WRITE = 50;

  @Test
  void aClientAdvisesAnotherStoreOnceBeyondFiveThousandCells() {
    try (RedisFixture redis = new RedisFixture();
        CoordinationClient client =
            CoordinationClient.builder(RedisBackend.connect(redis.address()))
                .leaseTtl(Duration.ofMinutes(2))
                .build()) {
      assertThat(logOf(() -> createCells(client, 0, 4_950))).doesNotContain(LOGGER);

      assertThat(logOf(() -> createCells(client, 4_950, 5_200)))
          .containsOnlyOnce(LOGGER)
          .contains("Use PostgreSQL");
    }
  }

  private static void createCells(CoordinationClient client, int from, int to) {
    for (int first = from; first < to; first += CELLS_PER_WRITE) {
      List<CellWrite> writes =
          IntStream.range(first, first + CELLS_PER_WRITE)
              .mapToObj(i -> CellWrite.put("cell-" + i, Expected.absent(), new byte[1]))
              .toList();
      client.cells().writeAllAsync(writes).join();
    }
  }
}
