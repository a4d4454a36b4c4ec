package dev.isochrone.zone.store.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.zone.store.Samples;
import org.junit.jupiter.api.Test;

/** A row in a block reads like its copy. */
class InPlaceRowTest {
  private final StoredKey key = StoredKey.row(1, new Slot(7), KeyTuple.encode(Key.of(5)));
  private final StoredRow copy =
      Samples.row(key, Samples.version(99), Bytes.wrap(new byte[] {1, 0}));
  private final Bytes rowKey = new RowKey(key, copy.version()).encode();
  private final byte[] block = new ByteWriter().raw(rowKey).raw(copy.record()).u32(-1).toArray();
  private final StoredRow row =
      KeyedRow.IN_PLACE.read(key, block, key.bytes().length(), block.length - 4).row();

  @Test
  void read_fromABlock_hasTheTimeAndDigestOfItsCopy() {
    assertThat(row.time()).isEqualTo(copy.time());
    assertThat(row.versionDigest(key)).isEqualTo(Digest.of(rowKey, Bytes.EMPTY));
    assertThat(row).isEqualTo(copy);
  }

  @Test
  void detached_fromABlock_holdsOnlyItsRecord() {
    assertThat(row.detached()).isEqualTo(copy);
    assertThat(row.detached().array()).hasSize(copy.record().length());
  }

  @Test
  void findPayload_anyDamagedByte_findsNone() {
    assertThat(RecordCodec.findPayload(key, block, row.from(), row.to())).isEqualTo(row.to() - 2);
    for (int i = row.from(); i < row.to(); i++) {
      byte[] damaged = block.clone();
      damaged[i]++;
      assertThat(RecordCodec.findPayload(key, damaged, row.from(), row.to())).isEqualTo(-1);
    }
  }
}
