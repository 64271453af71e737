package io.tenure.examples.seats;

import static io.tenure.examples.seats.Customer.json;
import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.examples.seats.Fleet.Replica;
import io.tenure.examples.seats.Traffic.Receipt;
import io.tenure.testkit.server.NeedsStore;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Takes three processes through a rolling update, a change of the number of shards, a lost commit,
/// a freeze and a kill, while orders and liveness probes arrive all the time. The data is in
/// PostgreSQL, and the leases are there or in etcd.
@Tag("release")
@Tag("life")
class SeatsLifeTest {
  /// Nothing times out with these settings, however slow the machine is.
  private static final List<String> PATIENT =
      List.of("--seats.shards=6", "--tenure.lease-ttl=5m", "--seats.route-timeout=2m");

  /// A lease may expire by accident with these settings, so any request may fail.
  private static final List<String> HASTY =
      List.of("--seats.shards=4", "--tenure.lease-ttl=10s", "--seats.route-timeout=5s");

  @Test
  @NeedsStore("postgresql")
  void onPostgres() throws Exception {
    live("postgresql");
  }

  @Test
  @NeedsStore({"postgresql", "etcd"})
  void onEtcd() throws Exception {
    live("etcd");
  }

  private static void live(String store) throws Exception {
    try (var fleet = new Fleet(store);
        var traffic = new Traffic(Stream.generate(() -> fleet.start(PATIENT)).limit(3).toList())) {
      roll(fleet, traffic, PATIENT);
      assertThat(traffic.failedRequests).isEmpty();

      roll(fleet, traffic, HASTY);
      IO.println(
          "After the change of the number of shards, these requests had failed: "
              + traffic.failedRequests);
      loseACommit(fleet, traffic);
      freeze(fleet, traffic, traffic.inService().getFirst());
      kill(fleet, traffic, traffic.inService().getLast());

      finishAndCheck(fleet, traffic);
    }
  }

  private static void roll(Fleet fleet, Traffic traffic, List<String> settings)
      throws InterruptedException {
    awaitSalesByAll(fleet, traffic);
    for (Replica old : traffic.inService()) {
      traffic.add(fleet.start(settings));
      traffic.drain(old);
      // Unlike stop(), this leaves the output open, so that the log shows the shutdown.
      old.program().handle().destroy();
      old.program().exitCode();
      awaitSalesOfAllEvents(fleet);
    }
    awaitSalesByAll(fleet, traffic);
  }

  private static void loseACommit(Fleet fleet, Traffic traffic) throws InterruptedException {
    Receipt receipt = traffic.order(new Order(1, CommitProxy.MARK));

    assertThat(fleet.proxy.hasDropped()).isTrue();
    assertThat(receipt.ticket()).contains("\"repeated\":true");
    awaitSalesOfAllEvents(fleet);
  }

  /// The replica wakes up with outdated seats, and with the requests that have reached its socket.
  private static void freeze(Fleet fleet, Traffic traffic, Replica victim) {
    awaitSalesByAll(fleet, traffic);
    traffic.drain(victim);
    victim.program().pause();
    awaitSalesOfAllEvents(fleet);
    victim.program().resume();
    traffic.add(victim);
  }

  private static void kill(Fleet fleet, Traffic traffic, Replica victim) {
    awaitSalesByAll(fleet, traffic);
    traffic.remove(victim);
    victim.program().close();
    awaitSalesOfAllEvents(fleet);
  }

  /// Returns once each replica has shown that it owns a shard.
  private static void awaitSalesByAll(Fleet fleet, Traffic traffic) {
    awaitNewSales(fleet, "seller", traffic.inService().stream().map(Replica::name));
  }

  private static void awaitSalesOfAllEvents(Fleet fleet) {
    awaitNewSales(
        fleet, "event", IntStream.rangeClosed(1, Traffic.EVENTS).mapToObj(Integer::toString));
  }

  /// Waits for three sales with each value, because a failed replica may have had one under way.
  private static void awaitNewSales(Fleet fleet, String column, Stream<String> values) {
    List<String> expected = values.toList();
    Long last = fleet.jdbc.queryForObject("SELECT coalesce(max(id), 0) FROM booking", Long.class);
    String query =
        "SELECT %s::text FROM booking WHERE id > ? GROUP BY 1 HAVING count(*) >= 3"
            .formatted(column);
    eventually(
        Fleet.BOUND,
        () -> assertThat(fleet.jdbc.queryForList(query, String.class, last)).containsAll(expected));
  }

  private static void finishAndCheck(Fleet fleet, Traffic traffic) throws Exception {
    traffic.finish();
    List<Booking> stored =
        fleet.jdbc.query(
            "SELECT customer, event, order_key, seat FROM booking",
            (row, _) ->
                new Booking(
                    row.getString(1), new Order(row.getLong(2), row.getString(3)), row.getInt(4)));
    IO.println(
        stored.size() + " seats were sold. These requests failed: " + traffic.failedRequests);

    assertThat(stored)
        .as("no seat is sold twice")
        .extracting(booking -> booking.order().event() + "/" + booking.seat())
        .doesNotHaveDuplicates();
    assertThat(stored)
        .as("no order is applied twice")
        .extracting(Booking::order)
        .doesNotHaveDuplicates()
        .as("no acknowledged order is lost")
        .hasSameSizeAs(traffic.receipts.keySet())
        .allMatch(traffic.receipts::containsKey);
    for (Booking booking : stored) {
      assertAgree(booking, traffic.receipts.get(booking.order()));
    }
    assertThat(traffic.probeAnswers).containsExactly("200");
    eventually(
        Fleet.BOUND, () -> assertThat(fleet.jdbc.queryForList("SELECT * FROM outbox")).isEmpty());
  }

  /// The idempotency key would hide a forward that is delivered twice, were it not for `repeated`.
  private static void assertAgree(Booking booking, Receipt receipt) {
    long event = booking.order().event();
    assertThat(receipt.ticket())
        .as("the ticket for %s", booking)
        .isIn(
            json(new Ticket(event, booking.seat(), false)),
            json(new Ticket(event, booking.seat(), receipt.requests() > 1)));
  }
}
