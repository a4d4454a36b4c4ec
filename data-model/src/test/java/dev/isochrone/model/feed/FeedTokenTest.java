package dev.isochrone.model.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class FeedTokenTest {
  private static final FeedToken TOKEN =
      new FeedToken(
          7,
          -2,
          HlcTimestamp.of(1, 0),
          HlcTimestamp.of(2, 0),
          3,
          new TreeMap<>(
              Map.of(
                  new Origin(1),
                  new FeedPosition(HlcTimestamp.of(2, 1), -5),
                  new Origin(2),
                  FeedPosition.endOf(HlcTimestamp.of(3, 0)))));

  /** Consumers store tokens, so their bytes never change. */
  @Test
  void decode_safeOriginsAndCopies_areKept() throws Exception {
    Origin origin = new Origin(2);
    HlcTimestamp at = HlcTimestamp.of(5, 0);
    var token =
        new FeedToken(1, 2, at, at, 3, new TreeMap<>(Map.of(origin, FeedPosition.endOf(at))));
    FeedToken safe = token.withSafeOrigins(Set.of(origin));
    FeedToken ofCopy = token.following(FollowedCopy.startingAt(origin, at));
    FeedToken advancedByOldNode =
        token.at(
            new TreeMap<>(
                Map.of(
                    origin, FeedPosition.END, new Origin(2 + (1 << 30)), FeedPosition.endOf(at))));

    assertThat(FeedToken.decode(safe.encode())).isEqualTo(safe);
    assertThat(FeedToken.decode(ofCopy.encode())).isEqualTo(ofCopy);
    assertThat(FeedToken.decode(advancedByOldNode.encode()).safeOrigins()).isEmpty();
  }

  @Test
  void after_consumerBehindItsCopy_claimsOnlyWhatItHasRead() {
    LongFunction<HlcTimestamp> at = HlcTimestamp::new;
    FollowedCopy first =
        FollowedCopy.startingAt(new Origin(1), at.apply(10))
            .after(at.apply(20), at.apply(90), at.apply(100));

    assertThat(first.after(at.apply(99), at.apply(190), at.apply(200)).complete())
        .isEqualTo(at.apply(10));
    assertThat(first.after(at.apply(100), at.apply(190), at.apply(200)).complete())
        .isEqualTo(at.apply(90));
  }

  @Test
  void encode_followsTheFormat() throws Exception {
    String body =
        "01 00000007 fffffffe 0000000000010000 0000000000020000 00000003 02"
            + " 00000001 0000000000020001 fffffffb 00000002 0000000000030000 7fffffff";
    Bytes bytes =
        new ByteWriter()
            .raw(Bytes.wrap(HexFormat.of().parseHex(body.replace(" ", ""))))
            .checksum()
            .toBytes();

    assertThat(TOKEN.encode()).isEqualTo(bytes);
    assertThat(FeedToken.decode(bytes)).isEqualTo(TOKEN);
  }

  @Test
  void decode_anyBitFlipped_isRefused() {
    for (int bit = 0; bit < 8 * TOKEN.encode().length(); bit++) {
      byte[] damaged = TOKEN.encode().shared();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);

      assertThatThrownBy(() -> FeedToken.decode(Bytes.wrap(damaged)))
          .isInstanceOf(FormatException.class);
    }
  }

  @Test
  void shards_ofAnyCount_divideAllSlots() {
    for (int count = 1; count <= FeedScope.Shard.COUNT_MAX; count++) {
      int next = 0;
      for (int index = 0; index < count; index++) {
        FeedScope.Shard shard = new FeedScope.Shard(index, count);
        assertThat(shard.first().number()).isEqualTo(next);
        next = shard.last().number() + 1;
      }
      assertThat(next).isEqualTo(Slot.COUNT);
    }
  }
}
