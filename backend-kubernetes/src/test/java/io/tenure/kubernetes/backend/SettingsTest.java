package io.tenure.kubernetes.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.tenure.spi.StoreAccess;
import io.tenure.spi.StoreAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {
  private static String connect(String address) {
    return StoreAddress.parse("tenure.store", address, "").connect(StoreAccess.NONE).toString();
  }

  @ParameterizedTest
  @CsvSource({
    "kubernetes://127.0.0.1:8001, Lease default/tenure at http://127.0.0.1:8001",
    "kubernetes://[::1]:8001/shop, Lease shop/tenure at http://[::1]:8001",
    "kubernetes://api.example:6443/shop/, Lease shop/tenure at https://api.example:6443"
  })
  void addressesWorkAsPeopleWriteThem(String address, String backend) {
    assertThat(connect(address)).isEqualTo("KubernetesBackend[" + backend + "]");
  }

  @Test
  void theRootIsTheStoresName() {
    StoreAccess access =
        new StoreAccess() {
          @Override
          public Optional<String> root() {
            return Optional.of("orders");
          }
        };
    assertThat(
            StoreAddress.parse("tenure.store", "kubernetes://localhost:8001", "")
                .connect(access)
                .toString())
        .contains("Lease default/orders");
  }

  @ParameterizedTest
  @ValueSource(strings = {"kubernetes://h:1/a/b", "kubernetes://h:1/Shop", "kubernetes://h:x"})
  void otherAddressesAreRefused(String address) {
    assertThatIllegalArgumentException().isThrownBy(() -> connect(address));
  }

  @Test
  void withoutAPodOrItsAccountTheMessageSaysWhatToDo(@TempDir Path empty) {
    assertThatIllegalStateException()
        .isThrownBy(() -> KubernetesBackend.Builder.inPod(Map.of(), empty))
        .withMessageContainingAll(
            "does not run in a Kubernetes pod", "kubectl proxy", "kubernetes://127.0.0.1:8001");
    Map<String, String> pod =
        Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "1");
    assertThatIllegalStateException()
        .isThrownBy(() -> KubernetesBackend.Builder.inPod(pod, empty))
        .withMessageContaining("automountServiceAccountToken");
  }

  @Test
  void aPodNeedsNoSetting(@TempDir Path account) throws Exception {
    Files.writeString(account.resolve("namespace"), "shop");
    Map<String, String> environment =
        Map.of("KUBERNETES_SERVICE_HOST", "fd00::1", "KUBERNETES_SERVICE_PORT", "443");

    assertThat(KubernetesBackend.Builder.inPod(environment, account).build())
        .hasToString("KubernetesBackend[Lease shop/tenure at https://[fd00::1]:443]");
  }

  @Test
  void invalidValuesAreRefusedByName() {
    KubernetesBackend.Builder builder = KubernetesBackend.builder("https://host:6443");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.named("Orders"))
        .withMessageContaining("'Orders'");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.namespace(""))
        .withMessageContaining("1 to 63");
    for (String address : new String[] {"host:6443", "ftp://host", "https://u:secret@host"}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> KubernetesBackend.builder(address))
          .withMessageContaining("https://host:6443")
          .withMessageNotContaining("secret");
    }
  }
}
