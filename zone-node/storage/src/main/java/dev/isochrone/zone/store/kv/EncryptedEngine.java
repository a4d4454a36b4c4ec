package dev.isochrone.zone.store.kv;

import com.google.common.collect.Iterators;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Encrypts the values of another key-value engine. New values get the keyring's <b>primary</b> key,
 * the encryption key for new data, or stay plaintext if there is none. The keys of the entries stay
 * readable, because the engine orders them. Reads accept values under any encryption key of the
 * keyring, and plaintext.
 */
public final class EncryptedEngine implements FileEngine {
  /** The first byte of an encrypted value. A plain value begins with its format number, 1. */
  private static final byte ENCRYPTED = (byte) 0x80;

  private final KvEngine engine;
  private final Keyring keys;

  public EncryptedEngine(KvEngine engine, Keyring keys) {
    this.engine = engine;
    this.keys = keys;
  }

  @Override
  public KvSnapshot snapshot() {
    return new Snapshot(engine.snapshot());
  }

  @Override
  public void write(KvBatch batch) {
    write(batch, () -> {});
  }

  @Override
  public void write(KvBatch batch, Runnable step) {
    Optional<DataKey> key = keys.primary();
    // The node keeps track of whether its disk may have rows, or keys of rows, in plaintext.
    // Without an encryption key, values that can contain parts of rows are written in plaintext.
    // With one, the entries of rows and of conflict records (BY_TABLE) still show the row's primary
    // key, because the keys of entries are not encrypted.
    if (key.isEmpty() && batch.changes().stream().anyMatch(EncryptedEngine::hasRow)) {
      keys.noteUse(Keyring.PLAIN);
    } else if (batch.changes().stream()
        .map(KvChange::family)
        .anyMatch(ColumnFamily.BY_TABLE::contains)) {
      keys.notePlainRowKeys();
    }
    engine.write(key.isEmpty() ? batch : encrypt(batch, key.get()), step);
  }

  private static boolean hasRow(KvChange change) {
    return change.family().hasRowContent();
  }

  private static KvBatch encrypt(KvBatch batch, DataKey key) {
    List<KvChange> changes = new ArrayList<>(batch.changes().size());
    for (KvChange change : batch.changes()) {
      changes.add(change instanceof KvChange.Put put ? encrypt(put, key) : change);
    }
    return new KvBatch(batch.emptied(), changes);
  }

  private static KvChange encrypt(KvChange.Put put, DataKey key) {
    // The 1 leaves one byte free before the ciphertext, for the mark ENCRYPTED.
    byte[] value = key.encrypt(put.value().shared(), place(put.family(), put.key()), 1);
    value[0] = ENCRYPTED;
    return new KvChange.Put(put.family(), put.key(), Bytes.wrap(value));
  }

  private Bytes decrypt(ColumnFamily family, Bytes key, Bytes value) {
    byte[] stored = value.shared();
    if (stored.length == 0 || stored[0] != ENCRYPTED) {
      return value;
    }
    try {
      int id = DataKey.idOf(stored, 1);
      Optional<DataKey> dataKey = keys.find(id);
      // A missing key is reported as a wrong setting. If it counted as damage, the replica would
      // recover by replacing a store that is intact.
      if (dataKey.isEmpty()) { // Not DAMAGED: a recovery would replace the store.
        throw new StoreException(
            StoreException.Problem.SETTING,
            "store " + family.storeName() + " is encrypted with key " + id + ", which is missing");
      }
      return Bytes.wrap(dataKey.get().decrypt(stored, place(family, key), 1));
    } catch (FormatException e) {
      throw StoreException.damaged(family, e);
    }
  }

  /**
   * The associated data of the encryption, so that a value can't be decrypted after it was copied
   * to another entry.
   */
  private static byte[] place(ColumnFamily family, Bytes key) {
    byte[] place = new byte[1 + key.length()];
    place[0] = (byte) family.number();
    System.arraycopy(key.shared(), 0, place, 1, key.length());
    return place;
  }

  @Override
  public void withFrozenFiles(FilesCopy copier) throws IOException {
    if (!(engine instanceof FileEngine files)) {
      throw new IllegalStateException("the engine has no files");
    }
    files.withFrozenFiles(copier);
  }

  @Override
  public long storedBytes() {
    return engine.storedBytes();
  }

  @Override
  public void close() {
    engine.close();
  }

  private final class Snapshot implements KvSnapshot {
    private final KvSnapshot stored;

    Snapshot(KvSnapshot stored) {
      this.stored = stored;
    }

    @Override
    public Optional<Bytes> get(ColumnFamily family, Bytes key) {
      return stored.get(family, key).map(value -> decrypt(family, key, value));
    }

    @Override
    public Optional<KvEntry> firstAtOrAfter(ColumnFamily family, Bytes key) {
      return stored.firstAtOrAfter(family, key).map(entry -> decrypted(family, entry));
    }

    @Override
    public Optional<KvEntry> row(StoredKey key) {
      return stored.row(key).map(entry -> decrypted(ColumnFamily.ROWS, entry));
    }

    @Override
    public Iterator<KvEntry> descendingBySlot(StoredKeyRange range) {
      return Iterators.transform(
          stored.descendingBySlot(range), entry -> decrypted(ColumnFamily.ROWS, entry));
    }

    @Override
    public Iterator<KvEntry> from(ColumnFamily family, Bytes key) {
      return Iterators.transform(stored.from(family, key), entry -> decrypted(family, entry));
    }

    private KvEntry decrypted(ColumnFamily family, KvEntry entry) {
      return new KvEntry(entry.key(), decrypt(family, entry.key(), entry.value()));
    }

    @Override
    public void close() {
      stored.close();
    }
  }
}
