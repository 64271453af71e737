package io.tenure.internal.recipe.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.Schedule;
import io.tenure.Versioned;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlannedSchedulesTest {
  private static final Instant NOON = Instant.parse("2026-12-20T12:00:00Z");
  private static final PlannedSchedules OLD =
      PlannedSchedules.first("old", NOON.minus(Duration.ofDays(30)));

  private static Instant minute(int minute) {
    return NOON.plus(Duration.ofMinutes(minute));
  }

  private static Versioned stored(String text) {
    return new Versioned(text.getBytes(StandardCharsets.UTF_8), 1);
  }

  @Test
  void duringARollingUpdateOnlyTheNewScheduleMakesUpForWhatItHasMissed() {
    PlannedSchedules changed = OLD.ledBy("new", minute(0));
    PlannedSchedules oldAgain = changed.ledBy("old", minute(5));
    PlannedSchedules newAgain = oldAgain.ledBy("new", minute(10));

    assertThat(changed.isChangeOf(OLD)).isTrue();
    assertThat(oldAgain.isChangeOf(changed)).isTrue();
    assertThat(newAgain.isChangeOf(oldAgain)).isFalse();
    assertThat(newAgain.ledBy("new", minute(15)).isChangeOf(newAgain)).isFalse();
  }

  @Test
  void anEarlierScheduleThatStaysIsMadeUpForLikeAnyOther() {
    PlannedSchedules changed = OLD.ledBy("new", minute(0));
    PlannedSchedules back = changed.ledBy("old", minute(5));
    Instant later = NOON.plus(Duration.ofDays(7));

    assertThat(back.ledBy("old", later).isChangeOf(back)).isFalse();
    assertThat(back.ledBy("new", later).isChangeOf(back)).as("deployed again").isTrue();
  }

  @Test
  void interruptionsAreCountedForOneDueTime() {
    PlannedSchedules twice = OLD.interrupted(NOON).interrupted(NOON);

    assertThat(twice.interruptions(NOON)).isEqualTo(2);
    assertThat(twice.interruptions(minute(1))).isZero();
    assertThat(twice.interrupted(minute(1)).interruptions(minute(1))).isEqualTo(1);
    assertThat(twice.ledBy("new", minute(2)).interruptions(NOON)).isEqualTo(2);
  }

  @Test
  void theCellIsTextToWhichLaterVersionsCanAdd() {
    for (PlannedSchedules changes : List.of(OLD, OLD.interrupted(NOON))) {
      String text = new String(changes.encode(), StandardCharsets.UTF_8);
      assertThat(PlannedSchedules.decode(stored(text))).contains(changes);
      assertThat(PlannedSchedules.decode(stored(text + " later=x"))).contains(changes);
    }
    assertThat(PlannedSchedules.decode(stored("latest=a newest=b replaced=c since=now"))).isEmpty();
  }

  @Test
  void aRestartDoesNotSwitchATaskOff() {
    Versioned off = new Versioned(PlannedSchedules.off(NOON), 1);

    assertThat(PlannedSchedules.wasOff(off, NOON.plusSeconds(59))).isFalse();
    assertThat(PlannedSchedules.wasOff(off, minute(1))).isTrue();
    assertThat(PlannedSchedules.decode(off)).isEmpty();
    assertThat(PlannedSchedules.wasOff(new Versioned(OLD.encode(), 1), minute(1))).isFalse();
    assertThat(PlannedSchedules.wasOff(stored("off=now"), minute(1))).isFalse();
  }

  @Test
  void schedulesAreToldApartByTheirTimes() {
    ZoneId utc = ZoneId.of("UTC");
    ZoneId berlin = ZoneId.of("Europe/Berlin");
    List<Schedule> different =
        List.of(
            Schedule.every(Duration.ofMinutes(5)),
            Schedule.every(Duration.ofMinutes(10)),
            Schedule.inZone(utc, ZonedScheduleTest.daily(LocalTime.of(2, 0))),
            Schedule.inZone(utc, ZonedScheduleTest.daily(LocalTime.of(2, 1))),
            Schedule.inZone(berlin, ZonedScheduleTest.daily(LocalTime.of(2, 0))),
            after -> {
              throw new IllegalStateException("the past is not needed");
            });

    assertThat(different.stream().map(PlannedSchedules::id)).doesNotHaveDuplicates();
    assertThat(PlannedSchedules.id(Schedule.every(Duration.ofMinutes(5))))
        .isEqualTo(PlannedSchedules.id(different.get(0)));
  }
}
