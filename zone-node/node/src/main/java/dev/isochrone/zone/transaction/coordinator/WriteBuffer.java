package dev.isochrone.zone.transaction.coordinator;

import static dev.isochrone.model.request.TransactionLimits.SAVEPOINTS_MAX;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** The writes of one transaction until its commit, with its savepoints. Not thread-safe. */
final class WriteBuffer {
  private static final int NAME_CHARACTERS_MAX = 63;

  /**
   * The last write of a row.
   *
   * @param payload the encoded and sealed document; empty deletes the row
   */
  record Write(RowPlace place, Optional<Bytes> payload, RowVersion.WrittenBy writtenBy) {}

  /** What a row had in the buffer before a write. */
  private record Undo(StoredKey key, Optional<Write> before) {}

  private record Savepoint(String name, int undos, long bytes) {}

  private final NavigableMap<StoredKey, Write> writes = new TreeMap<>();
  private final List<Undo> undos = new ArrayList<>();
  private final List<Savepoint> savepoints = new ArrayList<>();
  private final SchemaVersions schemas = new SchemaVersions();
  private final Set<StoredKey> formerKeys = new HashSet<>();
  private long bytes;

  /** The directory that has placed all writes; null if there are none, or if several have. */
  private @Nullable Directory placedBy;

  SortedMap<StoredKey, Write> all() {
    return writes;
  }

  /** The keys from which updates may have moved rows away. */
  Set<StoredKey> formerKeys() {
    return formerKeys;
  }

  SchemaVersions schemas() {
    return schemas;
  }

  SortedMap<StoredKey, Write> within(StoredKeyRange range) {
    return writes.subMap(new StoredKey(range.from()), new StoredKey(range.to()));
  }

  /** The size of keys and documents, with those that a savepoint may bring back. */
  long bytes() {
    return bytes;
  }

  /** The number of writes in memory. */
  int count() {
    return writes.size() + undos.size();
  }

  static long sizeOf(StoredKey key, Write write) {
    return (long) key.bytes().length() + write.payload().map(Bytes::length).orElse(0);
  }

  /** Locates a write. Its key is placed again only if the directory has changed. */
  LocatedRow locate(Write write, Routes routes) throws RefusedException {
    return isPlacedBy(routes) ? routes.locate(write.place()) : routes.locate(write.place().key());
  }

  private boolean isPlacedBy(Routes routes) {
    return placedBy != null && routes.isOf(placedBy);
  }

  /** Adds a write whose place is from this directory. */
  void put(Write write, Directory directory) {
    placedBy = writes.isEmpty() || isPlacedBy(new Routes(directory)) ? directory : null;
    StoredKey key = write.place().key();
    Optional<Write> before = Optional.ofNullable(writes.put(key, write));
    bytes += sizeOf(key, write);
    if (savepoints.isEmpty()) {
      bytes -= before.map(replaced -> sizeOf(key, replaced)).orElse(0L);
    } else {
      undos.add(new Undo(key, before));
    }
  }

  /** Adds a savepoint. It hides an earlier one of the same name, as in PostgreSQL. */
  Optional<Refusal> savepoint(String name) {
    if (name.isEmpty() || name.length() > NAME_CHARACTERS_MAX) {
      return Optional.of(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "the name of a savepoint has 1 to " + NAME_CHARACTERS_MAX + " characters"));
    } else if (savepoints.size() == SAVEPOINTS_MAX) {
      return Optional.of(Refusals.tooLarge(SAVEPOINTS_MAX + " savepoints"));
    }
    savepoints.add(new Savepoint(name, undos.size(), bytes));
    return Optional.empty();
  }

  /** Undoes the writes after a savepoint, which stays. Later savepoints go. */
  Optional<Refusal> rollBackTo(String name) {
    return withSavepoint(
        name,
        index -> {
          Savepoint savepoint = savepoints.get(index);
          savepoints.subList(index + 1, savepoints.size()).clear();
          while (undos.size() > savepoint.undos()) {
            Undo undo = undos.remove(undos.size() - 1);
            undo.before()
                .ifPresentOrElse(
                    write -> writes.put(undo.key(), write), () -> writes.remove(undo.key()));
          }
          bytes = savepoint.bytes();
        });
  }

  /** Removes a savepoint and the later ones, and keeps their writes. */
  Optional<Refusal> release(String name) {
    return withSavepoint(
        name,
        index -> {
          savepoints.subList(index, savepoints.size()).clear();
          if (savepoints.isEmpty()) {
            undos.forEach(
                undo -> bytes -= undo.before().map(write -> sizeOf(undo.key(), write)).orElse(0L));
            undos.clear();
          }
        });
  }

  private Optional<Refusal> withSavepoint(String name, IntConsumer action) {
    for (int index = savepoints.size() - 1; index >= 0; index--) {
      if (savepoints.get(index).name().equals(name)) {
        action.accept(index);
        return Optional.empty();
      }
    }
    return Optional.of(
        Refusal.of(RefusalCode.INVALID_REQUEST, "the transaction has no savepoint " + name));
  }
}
