package dev.isochrone.zone.store.kv;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.FluentIterable;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowKey;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a batch of writes does to one row, in the form that runs store. Callers of the storage
 * engine use another form, {@code KvChange}. There a row's key ends with its version, so an
 * overwrite is a put of the new key and a deletion of the old one. This record joins the two
 * changes.
 *
 * @param value the new version, encoded as at the end of a {@link RowKey}, and then the row's
 *     stored content. Empty for a removal
 * @param before the encoded version that the engine has before the batch, without the content.
 *     Empty if the engine lacks the row
 */
public record RowUpdate(StoredKey key, Bytes value, Bytes before) {
  /**
   * Joins the changes of each row. Lazy.
   *
   * @param changes ascending. A put that replaces a version is next to the deletion of that version
   */
  public static Iterator<RowUpdate> of(Iterator<KvChange> changes) {
    PeekingIterator<KvChange> rest = Iterators.peekingIterator(changes);
    return new AbstractIterator<>() {
      @Override
      protected @Nullable RowUpdate computeNext() {
        if (!rest.hasNext()) {
          return endOfData();
        }
        RowUpdate update = new RowUpdate(RowKey.rowOf(nextKey()), Bytes.EMPTY, Bytes.EMPTY);
        while (rest.hasNext() && RowKey.belongsTo(update.key, nextKey())) {
          update = update.with(requireNonNull(rest.next()));
        }
        return update;
      }

      private Bytes nextKey() {
        return requireNonNull(rest.peek()).key();
      }
    };
  }

  private RowUpdate with(KvChange change) {
    if (!(change instanceof KvChange.Put ? value : before).isEmpty()) {
      throw new IllegalArgumentException("a row can't have two versions");
    }
    Bytes version = change.key().slice(key.bytes().length(), change.key().length());
    return change instanceof KvChange.Put put
        ? new RowUpdate(key, concat(version, put.value()), before)
        : new RowUpdate(key, value, version);
  }

  /**
   * Converts this update back to a put and a deletion in the column family {@code ROWS}. The
   * deletion is left out if the put has the same version, and so overwrites the old key.
   */
  public List<KvChange> toChanges() {
    List<KvChange> changes = new ArrayList<>(2);
    if (!value.isEmpty()) {
      changes.add(
          new KvChange.Put(
              ColumnFamily.ROWS,
              concat(key.bytes(), value.slice(0, RowKey.VERSION_BYTES)),
              value.slice(RowKey.VERSION_BYTES, value.length())));
    }
    if (!before.isEmpty() && !value.startsWith(before)) {
      changes.add(new KvChange.Delete(ColumnFamily.ROWS, concat(key.bytes(), before)));
    }
    return changes;
  }

  /** The changes of many rows. Lazy. */
  public static Iterable<KvChange> toChanges(Iterable<RowUpdate> rows) {
    return FluentIterable.from(rows).transformAndConcat(RowUpdate::toChanges);
  }

  private static Bytes concat(Bytes first, Bytes second) {
    return new ByteWriter(first.length() + second.length()).raw(first).raw(second).toBytes();
  }
}
