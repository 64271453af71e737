package io.tenure.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("full")
@Tag("simulation")
class DefectTest {
  @ParameterizedTest
  @EnumSource
  void isCaughtFromSeveralSeedsByItsChecks(Defect defect) {
    Setup setup = Simulation.on(defect.profile).allowing(defect.faults()).hooks(defect.hooks);
    Map<Long, World.Violation> caught = FailureSearch.search(setup, defect.program);
    System.out.println(defect + " is caught with the seeds " + caught.keySet());

    assertThat(caught).as("seeds that catch %s", defect).hasSize(FailureSearch.ENOUGH);
    assertThat(caught.values())
        .allSatisfy(violation -> assertThat(violation.check()).isIn(defect.caughtBy));
  }
}
