package io.tenure.internal.connect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LibraryClashTest {
  @ParameterizedTest
  @ValueSource(strings = {"io/netty/channel/ChannelHandler", "io/netty/handler/ssl/SslContext"})
  void aMissingNettyNeedsAJarThatNoBomAdds(String name) {
    assertThat(LibraryClash.describe(new NoClassDefFoundError(name)))
        .contains("Declare io.netty:netty-handler");
  }

  @Test
  void aMixOfNettysVersionsNeedsOnlyTheBom() {
    Error mixed = new NoSuchMethodError("'void io.netty.channel.ChannelHandlerContext.x()'");

    assertThat(LibraryClash.describe(mixed))
        .endsWith(NettyVersions.REMEDY)
        .doesNotContain("netty-handler");
  }

  @Test
  void anOldProtobufNeedsANewerOne() {
    assertThat(
            LibraryClash.describe(
                new NoClassDefFoundError("com/google/protobuf/MapFieldReflectionAccessor")))
        .contains("Declare com.google.protobuf:protobuf-java");
  }
}
