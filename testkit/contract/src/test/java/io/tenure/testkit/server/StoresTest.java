package io.tenure.testkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class StoresTest {
  @Test
  void everyStoreIsTestedUnlessTheRunIsNarrowed() {
    assertThat(Stores.isSelected("etcd", "")).isTrue();
    assertThat(Stores.isSelected("etcd", " , ")).isTrue();
    assertThat(Stores.isSelected("etcd", "memory, ETCD")).isTrue();
    assertThat(Stores.isSelected("consul", "memory, ETCD")).isFalse();
  }

  @Test
  void aStoreThatThereIsNotIsRefusedOnBothSides() {
    assertThatThrownBy(() -> Stores.isSelected("hazelcast", ""))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("no such store: \"hazelcast\" (allowed: memory, etcd, consul, ");
    assertThatThrownBy(() -> Stores.isSelected("etcd", "memory,zookeper"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("-Dstores names no store: \"zookeper\"");
  }
}
