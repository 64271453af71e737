package io.tenure.mongodb;

import static org.assertj.core.api.Assertions.assertThat;

import org.bson.BsonDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerKindTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          STANDALONE     | true  | ok: 1
          ONLY_MEMBER    | true  | setName: "rs", setVersion: 1, hosts: ["a"]
          UNKNOWN        | false | setName: "rs", setVersion: 1, hosts: ["a"]
          UNKNOWN        | false | isreplicaset: true
          ONE_OF_SEVERAL | true  | setName: "rs", setVersion: 2, hosts: ["a"]
          ONE_OF_SEVERAL | true  | setName: "rs", hosts: ["a"]
          ONE_OF_SEVERAL | true  | setName: "rs", setVersion: 1, hosts: ["a", "b"]
          ONE_OF_SEVERAL | true  | setName: "rs", setVersion: 1, hosts: ["a"], passives: ["b"]
          ONE_OF_SEVERAL | true  | setName: "rs", setVersion: 1, hosts: ["a"], arbiters: ["b"]
          ONE_OF_SEVERAL | true  | msg: "isdbgrid"
          """)
  void aServerIsAloneOnlyIfItsAnswerProvesIt(ServerKind kind, boolean isPrimary, String fields) {
    String hello = "{isWritablePrimary: %s, %s}".formatted(isPrimary, fields);

    assertThat(ServerKind.of(BsonDocument.parse(hello))).isEqualTo(kind);
  }
}
