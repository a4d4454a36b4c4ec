package dev.isochrone.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.feed.GroupRows;
import dev.isochrone.model.key.Key;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GroupSharesTest {
  private static final Key ANN = GroupRows.memberKey("ann");
  private static final Key BOB = GroupRows.memberKey("bob");

  private long nanos;
  private final GroupShares ann = new GroupShares(ANN, 5, () -> nanos);

  @Test
  void update_twoLivingMembers_dividesAllShards() {
    GroupShares bob = new GroupShares(BOB, 5, () -> nanos);

    assertThat(ann.update(beats(1, 1)).shards()).containsExactlyInAnyOrder(0, 2, 4);
    assertThat(bob.update(beats(1, 1)).shards()).containsExactlyInAnyOrder(1, 3);
  }

  @Test
  void update_memberSilentForTooLong_takesItsShardsUntilItReturns() {
    assertThat(ann.update(beats(1, 1)).silent()).isEmpty();
    nanos += GroupShares.SILENCE_MAX.toNanos() - 1;
    assertThat(ann.update(beats(2, 1)).shards()).hasSize(3);

    nanos += 2;

    assertThat(ann.update(beats(3, 1)))
        .isEqualTo(new GroupShares.Share(Set.of(0, 1, 2, 3, 4), List.of(BOB)));
    assertThat(ann.update(beats(4, 2)).shards()).hasSize(3);
  }

  private static Map<Key, Version> beats(long ofAnn, long ofBob) {
    Map<Key, Version> members = new LinkedHashMap<>();
    members.put(ANN, version(ofAnn));
    members.put(BOB, version(ofBob));
    return members;
  }

  private static Version version(long beat) {
    return new Version(1, new Stamp(HlcTimestamp.of(beat, 0), new Origin(1)));
  }
}
