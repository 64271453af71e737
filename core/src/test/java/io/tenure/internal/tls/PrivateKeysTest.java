package io.tenure.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PrivateKeysTest {
  @Test
  void aKeyBelongsOnlyToItsOwnPublicKeyWhateverTheAlgorithms() throws NoSuchAlgorithmException {
    List<KeyPair> pairs = new ArrayList<>();
    for (String algorithm :
        List.of("RSA", "RSASSA-PSS", "EC", "EC", "Ed25519", "Ed25519", "Ed448")) {
      pairs.add(KeyPairGenerator.getInstance(algorithm).generateKeyPair());
    }

    for (KeyPair own : pairs) {
      assertThat(pairs)
          .filteredOn(other -> PrivateKeys.mayBelongTo(own.getPrivate(), other.getPublic()))
          .containsExactly(own);
    }
  }
}
