package io.tenure.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
  @Test
  void objectsArraysAndTextsAreReadAndNullsAreLeftOut() {
    assertThat(
            Json.parse(
                """
                { "a" : [ 1, {"b":true}, [] , null], "c":"x\\"\\\\\\/\\n\\u00e9y", "d":null,
                  "e":{}, "f":-1.5e3 }
                """))
        .isEqualTo(
            Map.of(
                "a",
                List.of("1", Map.of("b", "true"), List.of(), Json.NULL),
                "c",
                "x\"\\/\n\u00e9y",
                "e",
                Map.of(),
                "f",
                "-1.5e3"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{", "{\"a\"", "{\"a\":}", "{\"a\":\"\\u12", "<html>"})
  void anythingElseIsRefused(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> Json.parse(text));
  }

  private static String nested(int depth) {
    return "{\"a\":" + "[".repeat(depth - 1) + "]".repeat(depth - 1) + ",\"b\":1}";
  }

  @Test
  void whatTheApiServerCanStoreIsReadOnASmallStack() throws Exception {
    FutureTask<String> reading =
        new FutureTask<>(() -> {
          Map<String, Object> deep = Json.parse(nested(10_000));
          return Json.text(deep, "a") + Json.text(deep, "b");
        });

    new Thread(null, reading, "small-stack", 128 << 10).start();

    assertThat(reading.get()).isEqualTo("1");
  }

  @Test
  void deeperNestingIsRefusedWithTheLimit() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Json.parse(nested(20_000)))
        .withMessage("JSON must be nested at most 10000 deep");
  }

  @Test
  void whatIsWrittenReadsTheSame() {
    Map<String, Object> value = new LinkedHashMap<>();
    value.put("text", "quote \" backslash \\ line\n control \u0001 \u20ac");
    value.put("list", List.of(Map.of(), List.of(), "x"));
    assertThat(Json.parse(Json.write(value))).isEqualTo(value);
    assertThat(Json.write(List.of(1, Json.NULL, true))).isEqualTo("[1,null,true]");
    assertThat(Json.write(Collections.singletonList(null))).isEqualTo("[null]");
  }
}
