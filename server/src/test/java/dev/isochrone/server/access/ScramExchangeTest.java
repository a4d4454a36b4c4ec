package dev.isochrone.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.StringPreparation;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.access.AccessCodec;
import dev.isochrone.model.access.PasswordKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScramExchangeTest {
  private static final ScramMechanism SHA = ScramMechanism.SCRAM_SHA_256;
  private static final PasswordKey.Scram VERIFIER =
      ScramExchange.newVerifier(AccessFixture.PASSWORD);
  private static final byte[] CLIENT_KEY =
      ScramFunctions.clientKey(
          SHA,
          ScramFunctions.saltedPassword(
              SHA,
              StringPreparation.NO_PREPARATION,
              AccessFixture.PASSWORD.toCharArray(),
              VERIFIER.salt().shared(),
              VERIFIER.iterations()));

  /** Knows the password. Its two messages change on their way. */
  private record Client(UnaryOperator<String> first, UnaryOperator<String> last)
      implements ScramExchange.Client {
    @Override
    public Map.Entry<String, String> choose(List<String> mechanisms) {
      return Map.entry(mechanisms.get(0), first.apply("n,,n=,r=abc"));
    }

    @Override
    public String answer(String challenge) {
      String start = "c=biws," + challenge.substring(0, challenge.indexOf(','));
      byte[] signature =
          ScramFunctions.clientSignature(
              SHA, VERIFIER.storedKey().shared(), "n=,r=abc," + challenge + "," + start);
      return last.apply(
          start
              + ",p="
              + Base64.getEncoder()
                  .encodeToString(ScramFunctions.clientProof(CLIENT_KEY, signature)));
    }

    boolean isAccepted() {
      return ScramExchange.run(VERIFIER, Optional.empty(), this).isPresent();
    }
  }

  @Test
  void run_damagedMessage_provesNothing() {
    SplittableRandom random = new SplittableRandom(1);
    UnaryOperator<String> damage =
        text -> {
          char[] letters = text.toCharArray();
          int at = random.nextInt(letters.length - 2); // The end of Base64 has unused bits.
          letters[at] = (char) (letters[at] ^ random.nextInt(1, 256));
          return new String(letters, 0, random.nextBoolean() ? at : letters.length);
        };
    assertThat(new Client(same -> same, same -> same).isAccepted()).isTrue();
    for (int i = 0; i < 1_000; i++) {
      assertThat(new Client(damage, same -> same).isAccepted()).isFalse();
      assertThat(new Client(same -> same, damage).isAccepted()).isFalse();
    }
  }

  @Test
  void newKey_duringAnUpgrade_hasNoVerifier(@TempDir Path dir) throws Exception {
    try (AccessFixture node = new AccessFixture(dir, Optional.empty())) {
      PasswordKey key = node.control.logins().newKey(AccessFixture.PASSWORD).join().orThrow();
      AccessChange change = new AccessChange.CreateUser("alice", key);
      assertThat(key.scram()).isPresent();
      assertThat(AccessCodec.decodeChange(AccessCodec.encode(change))).isEqualTo(change);

      node.formatLevel = 3;
      assertThat(node.control.logins().newKey(AccessFixture.PASSWORD).join().orThrow().scram())
          .isEmpty();
    }
  }

  @Test
  void logIn_afterFiveWrongProofs_refusesARightOne(@TempDir Path dir) throws IOException {
    try (AccessFixture node = new AccessFixture(dir, Optional.empty())) {
      for (int i = 0; i < 6; i++) {
        assertThat(node.caller("").logInByScram("alice", AccessFixture.KEY, i == 5).join())
            .isPresent();
      }
    }
  }
}
