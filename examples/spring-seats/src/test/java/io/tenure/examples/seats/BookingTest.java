package io.tenure.examples.seats;

import static io.tenure.examples.seats.Customer.ANN;
import static io.tenure.examples.seats.Customer.BOB;
import static io.tenure.examples.seats.Customer.json;
import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.examples.seats.LocalReplicas.Replica;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/// Two replicas, of which one has to forward whatever the other one serves. Each test has its own
/// events.
class BookingTest {
  private static final LocalReplicas replicas = new LocalReplicas();
  private static Replica first;
  private static Replica second;

  @BeforeAll
  static void startTwoReplicas() {
    first = start();
    second = start();
  }

  private static Replica start() {
    return replicas.start(
        SeatsApplication.class,
        "--seats.shards=3",
        "--seats.per-event=2",
        "--seats.route-timeout=2m",
        BOB.setting());
  }

  @AfterAll
  static void stop() {
    replicas.close();
  }

  @Test
  void bothReplicasSellFromTheSameSeatsUntilTheyAreSoldOut() throws Exception {
    assertThat(book(first, ANN, new Order(1, "a"))).isEqualTo(json(new Ticket(1, 1, false)));
    assertThat(book(second, ANN, new Order(1, "b"))).isEqualTo(json(new Ticket(1, 2, false)));

    for (Replica replica : List.of(first, second)) {
      HttpResponse<String> answer = ANN.book(replica.port(), new Order(1, "c"));
      assertThat(answer.statusCode()).isEqualTo(409);
      assertThat(answer.body()).contains("The event is sold out.");
    }
  }

  @Test
  void aKeyGetsItsCustomerTheSameSeatAgain() throws Exception {
    var order = new Order(2, "a");

    assertThat(book(first, ANN, order)).isEqualTo(json(new Ticket(2, 1, false)));
    assertThat(book(second, ANN, order)).isEqualTo(json(new Ticket(2, 1, true)));
    assertThat(book(second, BOB, order)).isEqualTo(json(new Ticket(2, 2, false)));
  }

  @Test
  void theSuccessorOfAReplicaKnowsWhatItHasSold() throws Exception {
    for (long event = 10; event < 20; event++) {
      book(first, ANN, new Order(event, "a"));
    }
    first.context().close();
    first = start();

    for (long event = 10; event < 20; event++) {
      assertThat(book(first, ANN, new Order(event, "a")))
          .isEqualTo(json(new Ticket(event, 1, true)));
      assertThat(book(second, ANN, new Order(event, "b")))
          .isEqualTo(json(new Ticket(event, 2, false)));
    }
  }

  @Test
  void aBookingsConfirmationPassesThroughTheOutbox() throws Exception {
    JdbcTemplate jdbc = second.context().getBean(JdbcTemplate.class);
    String nextId =
        "SELECT identity_base FROM information_schema.columns WHERE is_identity = 'YES'";
    long before = jdbc.queryForObject(nextId, Long.class);

    book(first, ANN, new Order(3, "a"));

    assertThat(jdbc.queryForObject(nextId, Long.class)).isEqualTo(before + 1);
    eventually(() -> assertThat(jdbc.queryForList("SELECT * FROM outbox")).isEmpty());
  }

  @Test
  void aStrangerGetsNoSeat() throws Exception {
    assertThat(new Customer("eve").book(first.port(), new Order(4, "a")).statusCode())
        .isEqualTo(401);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"event\":5}", "{\"event\":5,\"key\":\"\"}", "{\"key\":\"a\"}"})
  void anIncompleteOrderIsRefused(String body) throws Exception {
    assertThat(Customer.send(ANN.request(first.port(), body)).statusCode()).isEqualTo(400);
  }

  private static String book(Replica replica, Customer customer, Order order) throws Exception {
    HttpResponse<String> answer = customer.book(replica.port(), order);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return answer.body();
  }
}
