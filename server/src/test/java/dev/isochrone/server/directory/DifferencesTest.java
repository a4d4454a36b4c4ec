package dev.isochrone.server.directory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.Difference;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.v1.Directory;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DifferencesTest {
  private final Random random = new Random(1);

  /** Few different bytes make blocks repeat. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 256})
  void apply_afterRandomEdits_givesTheLaterBytes(int values) {
    for (int round = 0; round < 500; round++) {
      ByteString earlier = bytes(random.nextInt(2_000), values);
      ByteString later = earlier;
      for (int edit = random.nextInt(6); edit > 0; edit--) {
        int from = random.nextInt(later.size() + 1);
        int to = random.nextInt(later.size() + 1); // Before "from", it repeats a range.
        later =
            later
                .substring(0, from)
                .concat(bytes(random.nextInt(100), values))
                .concat(later.substring(to));
      }

      assertThat(
              Differences.apply(earlier, Differences.between(earlier, ReceivedDirectory.of(later))))
          .contains(later);
    }
  }

  @Test
  void apply_toOtherBytes_givesNothing() {
    ByteString earlier = bytes(1_000, 256);
    Difference difference =
        Differences.between(earlier, ReceivedDirectory.of(earlier.substring(100)));

    assertThat(Differences.apply(bytes(1_000, 256), difference)).isEmpty();
    assertThat(Differences.apply(earlier.substring(0, 500), difference)).isEmpty();
  }

  @Test
  void shorten_smallChangeOfALargeDirectory_takesAFewHundredBytes_ifTheEarlierOneWasSent() {
    ByteString state = bytes(3 << 20, 256);
    FetchAnswer first = answer(1, state);
    FetchAnswer second =
        answer(
            2,
            state.substring(0, 1 << 20).concat(bytes(100, 256)).concat(state.substring(1 << 20)));
    SentDirectories sent = new SentDirectories();
    ReceivedDirectory received = ReceivedDirectory.of(sent.shorten(first, ByteString.EMPTY));

    FetchAnswer difference = sent.shorten(second, received.digest());

    assertThat(difference.getSerializedSize()).isLessThan(500);
    assertThat(received.next(difference).equals(Optional.of(ReceivedDirectory.of(second))))
        .isTrue();
    assertThat(ReceivedDirectory.NONE.next(difference)).isEmpty();
    assertThat(new SentDirectories().shorten(second, received.digest())).isSameAs(second);
  }

  private static FetchAnswer answer(long version, ByteString state) {
    return FetchAnswer.newBuilder()
        .setDirectory(Directory.getDefaultInstance())
        .setGlobalVersion(version)
        .setGlobalState(state)
        .build();
  }

  private ByteString bytes(int length, int values) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) random.nextInt(values);
    }
    return ByteString.copyFrom(bytes);
  }
}
