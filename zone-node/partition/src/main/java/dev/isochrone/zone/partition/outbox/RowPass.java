package dev.isochrone.zone.partition.outbox;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * A leader's pass over a partition's stored rows, in the order of their keys, that chooses rows to
 * send to other regions, for example to a peer that needs a copy. Used by one thread; blocks on the
 * disk.
 *
 * <p>The pass only reads. It returns the chosen keys in steps, and the caller has the rows of each
 * step appended to the outbox. The pass pauses while peers have yet to apply too many of those
 * rows, so that it fills the outbox no faster than they take them.
 */
public final class RowPass {

  /** More rows wait until the peers have applied some of them. */
  private static final long OUTSTANDING_BYTES_MAX = 8L << 20;

  private static final int STEP_BYTES = 256 << 10;

  /** Limits how long a step keeps a snapshot if few rows are chosen. */
  private static final int STEP_ROWS_MAX = 20_000;

  private static final StoredKeyRange ALL =
      new StoredKeyRange(Bytes.EMPTY, Bytes.wrap(new byte[] {-1}));

  /**
   * A step whose rows the peers may not have applied yet.
   *
   * @param after the outbox's last sequence when the step was read; its rows come after that
   */
  private record Sent(long after, long bytes) {}

  private final Replica replica;
  private final BiPredicate<PartitionMetadata, KeyedRow> isChosen;
  private final StoredKeyRange range;
  private final Deque<Sent> outstanding = new ArrayDeque<>();

  /** Creates a pass over all tables. */
  public RowPass(Replica replica, BiPredicate<PartitionMetadata, KeyedRow> isChosen) {
    this(replica, ALL, isChosen);
  }

  public RowPass(
      Replica replica, StoredKeyRange range, BiPredicate<PartitionMetadata, KeyedRow> isChosen) {
    this.range = range;
    this.replica = replica;
    this.isChosen = isChosen;
  }

  /**
   * Reads the next step; empty if the peers must catch up first.
   *
   * @param after the stored key up to which the pass has come; empty at first
   * @param acknowledged the peers have applied the outbox up to this sequence
   */
  public Optional<RowStep> next(Bytes after, long acknowledged) {
    if (acknowledged >= replica.metadata().outbox().last()) {
      // The peers have the whole outbox, so nothing is outstanding, even if a step has added no
      // rows.
      outstanding.clear(); // Also rows that were refused, or that apply left out.
    }
    // A step counts as applied as soon as the peers have acknowledged anything after the sequence
    // at which it was read. That is an estimate, which only sets the pace of the pass.
    outstanding.removeIf(sent -> sent.after() < acknowledged);
    return outstanding.stream().mapToLong(Sent::bytes).sum() < OUTSTANDING_BYTES_MAX
        ? Optional.of(read(after))
        : Optional.empty();
  }

  private RowStep read(Bytes after) {
    List<StoredKey> keys = new ArrayList<>();
    Bytes upTo = after;
    long bytes = 0;
    try (StoreSnapshot snapshot = replica.store().snapshot()) {
      Iterator<KeyedRow> rows = snapshot.rows(rangeAfter(after));
      int scanned = 0;
      while (rows.hasNext()
          && bytes < STEP_BYTES
          && keys.size() < RowStep.KEYS_MAX
          && scanned < STEP_ROWS_MAX) {
        KeyedRow row = rows.next();
        scanned++;
        upTo = row.key().bytes();
        if (isChosen.test(snapshot.metadata(), row)) {
          keys.add(row.key());
          bytes += upTo.length() + row.row().record().length();
        }
      }
      outstanding.add(new Sent(replica.metadata().outbox().last(), bytes));
      return new RowStep(after, upTo, !rows.hasNext(), keys);
    }
  }

  private StoredKeyRange rangeAfter(Bytes key) {
    try {
      return key.isEmpty() ? range : range.after(StoredKey.decode(key));
    } catch (FormatException e) {
      throw new IllegalStateException(
          "this replica has a damaged position of a pass over its rows", e);
    }
  }
}
