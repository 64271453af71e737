package io.tenure.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.json.JsonParserFactory;

/** Every property of a build before 0.1.0 exists, with the same type and default. */
class StoredPropertiesTest {
  private static String read(String resource) throws IOException {
    try (InputStream data =
        requireNonNull(TenureProperties.class.getResourceAsStream(resource), resource)) {
      return new String(data.readAllBytes(), UTF_8);
    }
  }

  @Test
  void everyPropertyStays() throws IOException {
    List<?> properties =
        (List<?>)
            JsonParserFactory.getJsonParser()
                .parseMap(read("/META-INF/spring-configuration-metadata.json"))
                .get("properties");
    List<String> now =
        properties.stream()
            .map(it -> (Map<?, ?>) it)
            .map(it -> it.get("name") + " " + it.get("type") + " " + defaultOf(it))
            .toList();
    assertThat(now)
        .containsAll(
            read("/properties-1.txt").lines().filter(line -> !line.startsWith("#")).toList());
  }

  private static Object defaultOf(Map<?, ?> property) {
    return property.containsKey("defaultValue") ? property.get("defaultValue") : "-";
  }
}
