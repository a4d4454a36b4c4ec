package dev.isochrone.model.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.key.StoredKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortBufferTest {
  private record Entry(int index, Bytes key, Bytes value) {}

  @ParameterizedTest
  @ValueSource(ints = {0, 1, StoredKey.BYTES_MAX})
  void ascending_keysShareABeginningOrBeginEachOther_equalsAStableSort(int sharedBytes) {
    Random random = new Random(sharedBytes);
    List<Entry> expected = new ArrayList<>();
    SortBuffer sort = new SortBuffer();
    for (int i = 0; i < 500; i++) {
      byte[] key = new byte[sharedBytes + random.nextInt(9)];
      for (int at = sharedBytes; at < key.length; at++) {
        key[at] = (byte) (random.nextInt(3) - 1);
      }
      Entry entry =
          new Entry(i, Bytes.wrap(key), Bytes.wrap(new byte[] {1, 2, (byte) i}).slice(0, i % 4));
      expected.add(0, entry);
      sort.add(entry.key(), entry.value());
    }

    expected.sort(Comparator.comparing(Entry::key));
    assertThat(sort.ascending(Entry::new)).isEqualTo(expected);
  }
}
