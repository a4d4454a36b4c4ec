package dev.isochrone.zone.store.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.store.kv.KvEntry;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TupleSortTest {

  @ParameterizedTest
  @ValueSource(ints = {0, 1, StoredKey.BYTES_MAX})
  void ascending_keysShareABeginningOrBeginEachOther_equalsASortedMap(int sharedBytes) {
    Random random = new Random(sharedBytes);
    SortedMap<Bytes, KvEntry> expected = new TreeMap<>();
    TupleSort sort = new TupleSort();
    for (int i = 0; i < 500; i++) {
      byte[] key = new byte[sharedBytes + random.nextInt(9)];
      for (int at = sharedBytes; at < key.length; at++) {
        key[at] = (byte) (random.nextInt(3) - 1);
      }
      KvEntry entry =
          new KvEntry(Bytes.wrap(key), Bytes.wrap(new byte[] {1, 2, (byte) i}).slice(0, i % 4));
      if (expected.putIfAbsent(entry.key(), entry) == null) {
        sort.add(entry.key(), entry.value());
      }
    }

    assertThat(sort.ascending()).toIterable().containsExactlyElementsOf(expected.values());
  }
}
