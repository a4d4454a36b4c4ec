package dev.isochrone.zone.store.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.GoldenKeys;
import dev.isochrone.zone.store.Samples;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptedEngineTest {
  private static final Bytes KEY = text("key");
  private static final Bytes VALUE = text("value");

  private final MemoryEngine disk = new MemoryEngine();
  private final DataKey first = DataKey.generate(1);

  @Test
  void get_goldenFile_givesTheValue(@TempDir Path scratch) throws Exception {
    disk.write(Samples.put(ColumnFamily.ROWS, KEY, Bytes.wrap(GoldenKeys.read("encrypted-value"))));

    assertThat(with(GoldenKeys.key(scratch)).snapshot().get(ColumnFamily.ROWS, KEY))
        .contains(VALUE);
  }

  @Test
  void from_plaintextAndSeveralKeys_readsAll() {
    DataKey second = DataKey.generate(2);
    with().write(Samples.put(ColumnFamily.ROWS, text("a"), VALUE));
    with(first).write(Samples.put(ColumnFamily.ROWS, text("b"), VALUE));
    with(second).write(Samples.put(ColumnFamily.ROWS, text("c"), VALUE));

    assertThat(with(first, second).snapshot().from(ColumnFamily.ROWS, Bytes.EMPTY))
        .toIterable()
        .extracting(KvEntry::value)
        .containsExactly(VALUE, VALUE, VALUE);
  }

  @Test
  void rowsByTuple_firstAndLastRow_readNothingFromTheMiddle() {
    DataKey unknown = DataKey.generate(2);
    for (int id = 0; id < 30; id++) {
      StoredKey key = StoredKey.row(1, new Slot(id % 3), KeyTuple.encode(Key.of(id)));
      with(id / 10 == 1 ? unknown : first)
          .write(
              Samples.put(
                  ColumnFamily.ROWS, new RowKey(key, Samples.version(1)).encode(), text("" + id)));
    }
    KvSnapshot snapshot = with(first).snapshot();
    StoredKeyRange all = StoredKeyRange.ofTuples(1, Bytes.EMPTY);

    assertThat(snapshot.rowsByTuple(all, ScanDirection.ASCENDING).next().value())
        .isEqualTo(text("0"));
    assertThat(snapshot.rowsByTuple(all, ScanDirection.DESCENDING).next().value())
        .isEqualTo(text("29"));
  }

  @Test
  void get_valueOfAnotherKeyOrStore_isDamaged() {
    with(first).write(Samples.put(ColumnFamily.ROWS, KEY, VALUE));
    Bytes stored = disk.snapshot().get(ColumnFamily.ROWS, KEY).orElseThrow();
    disk.write(Samples.put(ColumnFamily.ROWS, text("other"), stored));
    disk.write(Samples.put(ColumnFamily.OUTBOX, KEY, stored));

    assertProblem(with(first), ColumnFamily.ROWS, text("other"), StoreException.Problem.DAMAGED);
    assertProblem(with(first), ColumnFamily.OUTBOX, KEY, StoreException.Problem.DAMAGED);
  }

  @Test
  void get_missingKey_isNotTakenForDamage() {
    with(first).write(Samples.put(ColumnFamily.ROWS, KEY, VALUE));

    assertProblem(with(), ColumnFamily.ROWS, KEY, StoreException.Problem.SETTING);
  }

  private static void assertProblem(
      KvEngine engine, ColumnFamily family, Bytes key, StoreException.Problem problem) {
    assertThatThrownBy(() -> engine.snapshot().get(family, key))
        .isInstanceOfSatisfying(
            StoreException.class, e -> assertThat(e.problem()).isEqualTo(problem));
  }

  private KvEngine with(DataKey... keys) {
    return new EncryptedEngine(disk, Keyring.of(keys));
  }

  private static Bytes text(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
