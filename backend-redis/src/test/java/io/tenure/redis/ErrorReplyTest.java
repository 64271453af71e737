package io.tenure.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.spi.StoreException.Outcome;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorReplyTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          NOT_DONE; true;  ERR max number of clients reached
          NOT_DONE; true;  ERR max number of clients + cluster connections reached
          NOT_DONE; true;  LOADING Redis is loading the dataset in memory
          NOT_DONE; true;  BUSY Redis is busy running a script.
          NOT_DONE; true;  ERR Error running script (call to f_1): @user_script:9: -OOM command not allowed
          UNKNOWN;  true;  ERR internal error
          UNKNOWN;  true;  ERR Connection timed out
          UNKNOWN;  true;  no upstream host
          UNKNOWN;  false; ERR something new
          REFUSED;  false; DENIED Redis is running in protected mode
          REFUSED;  false; CROSSSLOT Keys in request don't hash to the same slot
          REFUSED;  false; ERR unknown command 'AUTH', with args beginning with: 'internal error'
          REFUSED;  false; ERR Unknown Redis command called from script
          REFUSED;  false; ERR This Redis command is not allowed from script
          REFUSED;  false; ERR ACL failure in script: User a has no permissions to run the 'set' command
          REFUSED;  false; ERR Protocol error: invalid bulk length
          REFUSED;  false; ERR Error running script (call to f_1): @user_script:9: WRONGTYPE Operation against a key
          """)
  void anErrorIsTemporaryOrPermanent(Outcome outcome, boolean isTemporary, String reply) {
    ErrorReply error = new ErrorReply(new Endpoint("cache", 6379), reply);

    assertThat(error.outcome()).isEqualTo(outcome);
    assertThat(error.isTemporary()).isEqualTo(isTemporary);
  }
}
