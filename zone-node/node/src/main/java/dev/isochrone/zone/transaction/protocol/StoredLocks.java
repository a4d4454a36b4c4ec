package dev.isochrone.zone.transaction.protocol;

import com.google.common.collect.Iterables;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.zone.routing.LocatedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The row locks that a large transaction has moved from memory into the hidden tables of its
 * patches. Pure.
 *
 * <p>A lock is a row whose key is that of the locked row plus one more component. (The chunks, the
 * pieces in which a large value is stored, have such keys too.) So a lock has the same home and
 * slot as its row, follows splits, and reaches the heirs. That component names the mode, so a lock
 * is never overwritten, and another commit only has to check that some keys are absent.
 */
public final class StoredLocks {
  /** The modes that are stored, the weakest first. A lock's key has the position in this list. */
  private static final List<RowLockMode> MODES =
      List.of(RowLockMode.KEY_SHARE, RowLockMode.SHARE, RowLockMode.WRITE, RowLockMode.KEY_WRITE);

  private static final int SUFFIX_BYTES_MAX = 16;

  private StoredLocks() {}

  /**
   * The key of a row's lock. Empty if the row's own key leaves no room for one more component: the
   * row is itself a chunk, or the key has the maximum number of columns, or it would get too long.
   * The transaction then closes the whole table instead of locking the row.
   */
  public static Optional<Key> keyOf(TableSpec table, StoredKey row, RowLockMode mode)
      throws RefusedException {
    if (row.isChunk()
        || table.key().size() == TableSpec.KEY_COLUMNS_MAX
        || row.tuple().length() + SUFFIX_BYTES_MAX > KeyTuple.BYTES_MAX) {
      return Optional.empty();
    }
    // Only four modes are stored, so take the weakest of them that covers this one.
    int number = Iterables.indexOf(MODES, stored -> stored.covers(mode));
    List<KeyPart> parts = new ArrayList<>(Routes.keyOf(row).parts());
    // The null character sets a lock apart from a chunk, whose part begins with a field's name.
    parts.add(new KeyPart.Text("\0" + number + KeyTuple.CHUNK_SUFFIX));
    return Optional.of(new Key(parts));
  }

  /**
   * The stored locks that exclude a request to lock a row in the {@code wanted} mode: one row of
   * the patch's hidden table for each stored mode that the request would have to wait for. It reads
   * nothing, so the caller must check whether these rows exist. Empty if the table has no stored
   * locks.
   */
  public static List<LocatedRow> excluding(Routes routes, StoredKey row, RowLockMode wanted)
      throws RefusedException {
    TableSpec table = routes.table(row.tableId());
    if (!table.hasStoredLocks()) {
      return List.of();
    }
    TableSpec hidden = routes.table(table.load().open().orElseThrow().hiddenId());
    List<LocatedRow> locks = new ArrayList<>();
    for (RowLockMode held : MODES) {
      Optional<Key> key = wanted.waitsFor(held) ? keyOf(table, row, held) : Optional.empty();
      if (key.isPresent()) {
        locks.add(routes.locate(Placement.place(routes.directory(), hidden, key.get()).orThrow()));
      }
    }
    return locks;
  }

  /** The transaction that has stored locks in a table. */
  public static Optional<TransactionId> holder(Directory directory, int tableId) {
    return directory.table(tableId).filter(TableSpec::hasStoredLocks).map(StoredLocks::holder);
  }

  private static TransactionId holder(TableSpec table) {
    try {
      return TransactionId.read(new ByteReader(table.load().open().orElseThrow().lockHolder()));
    } catch (FormatException e) {
      throw new IllegalStateException("a node has encoded this id", e);
    }
  }
}
