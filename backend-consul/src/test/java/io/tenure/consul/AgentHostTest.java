package io.tenure.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.consul.AgentHost.Route;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class AgentHostTest {
  private final AgentHost host = new AgentHost(URI.create("http://consul.test:8500"));

  private static InetAddress ip(int last) throws UnknownHostException {
    return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
  }

  @Test
  void requestsThatTimeOutTogetherMoveOnOnce() throws Exception {
    Route sent = host.route();
    Route queued = host.route();
    sent.order(ip(1), ip(2));

    assertThat(sent.leave()).isTrue();
    assertThat(queued.choose()).contains(ip(2));
    assertThat(queued.leave()).isFalse();
  }

  @Test
  void anAddressThatAcceptsConnectionsIsUsedUntilDnsDropsIt() throws Exception {
    Route first = host.route();
    first.order(ip(1), ip(2), ip(3));
    first.connected(ip(2));

    assertThat(host.route().order(ip(3), ip(1), ip(2))).startsWith(ip(2));
    assertThat(host.route().order(ip(4))).containsExactly(ip(4));
    assertThat(host.route().choose()).contains(ip(4));
  }
}
