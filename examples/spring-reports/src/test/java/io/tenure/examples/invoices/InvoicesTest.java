package io.tenure.examples.invoices;

import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;

@SpringBootTest(
    webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
    properties = {
      "server.address=127.0.0.1",
      "tenure.store=memory:",
      "tenure.lease-ttl=5m",
      "tenure.renew-every=100ms",
      "tenure.request-timeout=1m",
      "tenure.endpoint.control-jobs=true",
      "spring.datasource.url=jdbc:h2:mem:invoices",
      "spring.autoconfigure.exclude="
          + "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration,"
          + "org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration"
    })
@Tag("full")
class InvoicesTest {
  @Autowired JdbcTemplate jdbc;

  @Value("${local.server.port}")
  int port;

  private HttpResponse<String> send(String method, String path, String body)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header(
                "Content-Type", path.startsWith("/actuator") ? "application/json" : "text/plain")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
  }

  private List<String> billed() {
    return jdbc.queryForList("SELECT DISTINCT tenant FROM tenant_invoice", String.class);
  }

  @Test
  void aTenantIsBilledOnItsOwnScheduleAndOnRequest() throws Exception {
    assertThat(send("PUT", "/tenants/acme", "* * * * * *").statusCode()).isEqualTo(200);
    send("PUT", "/tenants/rare", "0 0 0 29 2 MON");
    send("PUT", "/tenants/typo", "every day");
    eventually(() -> assertThat(billed()).containsExactly("acme"));
    eventually(() ->
        assertThat(send("GET", "/actuator/tenure/show?job=invoices", "").body())
            .contains("\"failingKeys\":[\"typo\"]"));

    String again = "{\"job\":\"invoices\",\"key\":\"rare\",\"due\":\"2020-01-01T00:00:00Z\"}";
    assertThat(send("POST", "/actuator/tenure/run", again).statusCode()).isEqualTo(200);
    eventually(() -> assertThat(billed()).contains("rare"));

    send("DELETE", "/tenants/acme", "");
    eventually(() ->
        assertThat(send("GET", "/actuator/tenure/show?job=invoices&key=acme", "").body())
            .contains("\"state\":\"disabled\""));
    assertThat(send("GET", "/actuator/tenure/keys?job=invoices&state=disabled", "").body())
        .contains("\"key\":\"acme\"")
        .doesNotContain("rare");
    String night = "{\"job\":\"invoices\",\"since\":\"2020-01-01T00:00:00Z\"}";
    assertThat(send("POST", "/actuator/tenure/repeat", night).body()).contains("\"runs\":{}");
  }
}
