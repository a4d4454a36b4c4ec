package dev.isochrone.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.testing.ForSeeds;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class SessionTokenTest {
  private static final ClusterId HERE = new ClusterId("00112233445566778899aabbccddeeff");
  private static final ClusterId THERE = new ClusterId("00112233445566778899aabbccddeef0");

  @Test
  void bytes_matchTheDocumentedFormat() {
    SessionToken token = SessionToken.empty(HERE).with(version(2, 1_000));

    assertThat(token.bytes().toHex())
        .startsWith("01" + HERE.hex() + "01" + "00000002")
        .hasSize(2 * (1 + 16 + 1 + 4 + 8 + 4));
  }

  @Test
  void homeEpoch_versionsOfMovedRows_isGreatestAlsoAfterJoinAndText() throws RefusedException {
    Stamp stamp = version(2, 1_000).stamp();
    SessionToken unmoved = SessionToken.empty(HERE).with(new Version(2, stamp));
    SessionToken moved = unmoved.with(new Version(5, stamp)).with(new Version(3, stamp));

    assertThat(unmoved).isEqualTo(SessionToken.empty(HERE).with(new Version(1, stamp)));
    assertThat(unmoved.homeEpoch()).isZero();
    assertThat(SessionToken.parse(unmoved.join(moved).text()).orThrow().homeEpoch()).isEqualTo(5);
  }

  @ForSeeds
  void parse_formattedToken_returnsSameToken(long seed) throws RefusedException {
    SessionToken token = randomToken(random(seed));

    assertThat(token.text()).matches("[A-Za-z0-9_-]+");
    assertThat(SessionToken.parse(token.text()).orThrow()).isEqualTo(token);
  }

  /** An invalid or damaged token must never be accepted. */
  @ForSeeds
  void parse_damagedToken_isRefused(long seed) {
    RandomGenerator random = random(seed);
    String text = randomToken(random).text();
    int at = random.nextInt(text.length());
    char other = text.charAt(at) == 'A' ? 'B' : 'A';

    assertRefused(text.substring(0, at));
    assertRefused(text + text);
    // The last character may contain unused bits; every other change must be detected.
    if (at < text.length() - 1) {
      assertRefused(text.substring(0, at) + other + text.substring(at + 1));
    }
  }

  @Test
  void parse_otherText_isRefused() {
    assertRefused("");
    assertRefused("new york");
    assertRefused("%%%");
  }

  @ForSeeds
  void join_coversWhatEitherTokenCovers(long seed) {
    RandomGenerator random = random(seed);
    SessionToken sessionToken = randomToken(random);
    SessionToken other = randomToken(random);
    Version version = version(1 + random.nextInt(3), 1 + random.nextInt(1_000));

    SessionToken both = sessionToken.join(other);

    assertThat(both).isEqualTo(other.join(sessionToken)).isEqualTo(both.join(sessionToken));
    for (int origin = 1; origin <= 4; origin++) {
      HlcTimestamp hlcTimestamp = upTo(both, origin);
      assertThat(hlcTimestamp).isEqualTo(upTo(sessionToken, origin).max(upTo(other, origin)));
    }
    assertThat(both.with(version).seen().covers(version.stamp())).isTrue();
    assertThat(both.with(version).with(version)).isEqualTo(both.with(version));
  }

  @Test
  void foreignTo_otherCluster_isRefused() {
    SessionToken token = SessionToken.empty(THERE);

    assertThat(token.checkCluster(THERE)).isEmpty();
    assertThat(token.checkCluster(HERE).orElseThrow().message())
        .contains("another cluster", "begin");
    assertThatThrownBy(() -> token.join(SessionToken.empty(HERE)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static void assertRefused(String text) {
    assertThat(SessionToken.parse(text))
        .as(text)
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> {
              assertThat(refused.refusal().code()).isEqualTo(RefusalCode.INVALID_REQUEST);
              assertThat(refused.refusal().message()).contains("begin another session");
            });
  }

  private static HlcTimestamp upTo(SessionToken token, int origin) {
    return token.seen().upTo().getOrDefault(new Origin(origin), HlcTimestamp.MIN);
  }

  private static SessionToken randomToken(RandomGenerator random) {
    Map<Origin, HlcTimestamp> seen = new TreeMap<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      seen.put(new Origin(1 + random.nextInt(4)), HlcTimestamp.of(1 + random.nextInt(1_000), 0));
    }
    return new SessionToken(HERE, new CausalContext(new TreeMap<>(seen)));
  }

  private static Version version(int origin, long millis) {
    return new Version(1, new Stamp(HlcTimestamp.of(millis, 0), new Origin(origin)));
  }

  private static RandomGenerator random(long seed) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }
}
