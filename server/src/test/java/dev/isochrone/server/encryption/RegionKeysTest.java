package dev.isochrone.server.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RegionKeysTest {
  private static final Bytes KEY = Bytes.wrap(new byte[] {1});
  private static final RegionKeys FIRST = RegionKeys.first(WrappingKeyUri.parse("file:/k"), KEY);
  private static final RegionKeys PENDING = FIRST.activating(1).adding(KEY);

  @Test
  void follows_nextStep_isTrue() {
    RegionKeys rotated = PENDING.activating(2);

    assertThat(FIRST.follows(Optional.empty())).isTrue();
    assertThat(rotated.follows(Optional.of(PENDING))).isTrue();
    assertThat(rotated.retiringBefore(2).follows(Optional.of(rotated))).isTrue();
  }

  @Test
  void follows_concurrentChange_isFalse() {
    assertThat(FIRST.follows(Optional.of(FIRST))).isFalse();
    assertThat(PENDING.follows(Optional.empty())).isFalse();
    assertThat(PENDING.activating(2).follows(Optional.of(PENDING.adding(KEY)))).isFalse();
  }

  @Test
  void follows_dropsAKeyThatMayBeInUse_isFalse() {
    RegionKeys withoutFirst = next(Map.of(2, KEY), 2);
    RegionKeys withoutLast = next(Map.of(1, KEY), 1);

    assertThat(withoutFirst.follows(Optional.of(PENDING))).isFalse();
    assertThat(withoutLast.follows(Optional.of(PENDING))).isFalse();
    assertThat(PENDING.activating(Keyring.PLAIN).follows(Optional.of(PENDING))).isFalse();
  }

  private static RegionKeys next(Map<Integer, Bytes> keys, int primary) {
    return new RegionKeys(PENDING.version() + 1, FIRST.wrappingKey(), new TreeMap<>(keys), primary);
  }
}
