package dev.isochrone.zone.failover;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.Layout;
import dev.isochrone.wire.failover.CommitWrites;
import dev.isochrone.wire.failover.UnreceivedWrites;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts versions that a failed region has written, by commit and table, for the preview of a
 * failover. A commit is identified by a hash that is the same in all partitions and regions, so
 * their tallies can be joined. Not thread-safe.
 */
final class CommitTally {
  /**
   * The maximum number of pairs of commit and table. A full tally makes an answer of about 1 MiB.
   */
  private static final int ENTRIES_MAX = 32_768;

  private record Entry(long commit, int tableId) {}

  private final Layout layout;
  private final Map<Entry, UnreceivedWrites.Writes> writes = new LinkedHashMap<>();

  /** Begins a tally for the region with this layout. */
  CommitTally(Layout layout) {
    this.layout = layout;
  }

  /** The hash of a commit in two phases. */
  static long hash(TransactionId id) {
    return hash(id.committedAt(HlcTimestamp.MIN));
  }

  /**
   * Hashes the transaction id in a version's cause. Skips the first 8 bytes, which are the commit
   * time, because a prepared transaction does not know that time and must get the same hash.
   */
  private static long hash(RowVersion.CauseOf cause) {
    return hasher()
        .putBytes(cause.id().shared(), Long.BYTES, cause.id().length() - Long.BYTES)
        .hash()
        .asLong();
  }

  /**
   * The hash of the commit that wrote a version. A commit in two phases has a transaction id. Any
   * other commit writes to one partition at one time, so these two identify it.
   */
  private long hash(StoredKey key, RowVersion version) {
    return version.cause().cause() == Cause.TRANSACTION
        ? hash(version.cause())
        : hasher()
            .putLong(version.time().packed())
            .putInt(key.slot().map(slot -> layout.owner(slot).id()).orElse(0))
            .hash()
            .asLong();
  }

  private static Hasher hasher() {
    return Hashing.murmur3_128().newHasher();
  }

  /** Returns false, and counts nothing, if the tally is full. */
  boolean add(StoredKey key, Bytes record) throws FormatException {
    if (writes.size() == ENTRIES_MAX) {
      return false;
    }
    RowVersion version = RecordCodec.decode(key, record);
    writes.merge(
        new Entry(hash(key, version), key.tableId()),
        new UnreceivedWrites.Writes(1, version.version().stamp().at()),
        UnreceivedWrites.Writes::plus);
    return true;
  }

  List<CommitWrites> commits() {
    return writes.entrySet().stream()
        .map(each ->
            new CommitWrites(each.getKey().commit(), each.getKey().tableId(), each.getValue()))
        .toList();
  }
}
