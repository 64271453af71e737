package io.tenure.internal.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tenure.internal.address.SettingText;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class MisplacedSecretsTest {
  static List<String> secrets() throws GeneralSecurityException {
    List<String> secrets =
        new ArrayList<>(
            List.of(
                "{\"kty\":\"oct\",\"k\":\"secret\"}",
                "abcdef.0123456789abcdef",
                "0f8fad5b-d9cb-469f-a165-70867728950e",
                "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhcHAifQ.c2lnbmF0dXJlLW9mLXRoZS10b2tlbg"));
    for (String algorithm : List.of("EC", "Ed25519")) {
      byte[] der =
          KeyPairGenerator.getInstance(algorithm).generateKeyPair().getPrivate().getEncoded();
      String pem = PemFile.encode("PRIVATE KEY", der);
      secrets.addAll(
          List.of(
              pem,
              pem.replace("\n", "\\n"),
              pem.replace("\n", " "),
              pem.replaceAll("-----.*", ""),
              URLEncoder.encode(pem, UTF_8),
              Base64.getMimeEncoder().encodeToString(pem.getBytes(UTF_8)),
              "base64:" + Base64.getEncoder().encodeToString(der),
              "/etc/tls/" + Base64.getUrlEncoder().withoutPadding().encodeToString(der),
              HexFormat.of().formatHex(der),
              HexFormat.ofDelimiter(":").formatHex(der)));
    }
    return secrets;
  }

  private static Stream<Throwable> failures(String path) {
    return Stream.of(
        catchThrowable(() -> PemFile.read(Path.of(path))),
        catchThrowable(() -> SettingText.credential(Path.of(path))));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("secrets")
  void aSecretIsNeitherInTheMessageNorInACause(String secret) {
    assertThat(failures(secret))
        .allSatisfy(failure ->
            assertThat(failure)
                .hasNoCause()
                .hasMessageContaining("is not shown")
                .hasMessageNotContaining(Path.of(secret).toString()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "token",
        "client-key-of-production-2027.pem",
        "/absent/tls.key\n",
        "/absent/secrets/MyCompany/Production2/certificates/ClientKey",
        "/absent/pods/0f8fad5b-d9cb-469f-a165-70867728950e/volumes/kubernetes.io~secret/key",
        "C:\\Users\\APP\\PRODUCTION\\CERTIFICATES\\BILLING\\CLIENT.KEY"
      })
  void anOrdinaryPathIsNamed(String path) {
    assertThat(failures(path))
        .allSatisfy(failure -> assertThat(failure).hasMessageContaining(path));
  }
}
