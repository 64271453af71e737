package io.tenure.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SliceTest {
  @Test
  void labelsAndReferencesWithTheNamesOfFieldsAreNotMistakenForThoseFields() {
    Slice slice =
        Slice.parse(
            """
            {"endpoints": [{"targetRef": {"resourceVersion": "1"}}],
             "metadata": {"labels": {"addressType": "private", "tenure.io/fencing-token": "2"},
                          "annotations": {"tenure.io/fencing-token": "7"},
                          "resourceVersion": "40"},
             "addressType": "IPv4"}
            """);

    assertThat(slice).isEqualTo(new Slice("40", 7, "IPv4"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"<html>", "{}", "{\"addressType\": \"IPv4\"}"})
  void anAnswerThatIsNotASliceIsQuotedInTheError(String answer) {
    assertThatIllegalStateException()
        .isThrownBy(() -> Slice.parse(answer))
        .withMessageEndingWith(answer);
  }
}
