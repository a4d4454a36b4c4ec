package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.ConflictRecord.State;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;

/**
 * Remembers the writes of a failed region that its heir has completed. Only the apply thread may
 * use an instance.
 *
 * <p>A commit over several regions leaves a copy of each region's writes, an <b>intent</b>, with
 * that region's standby. After a failover, the heir writes the intents of committed transactions
 * itself. The failed region's own versions of these writes arrive later, and must not count as
 * lost: replaying them could destroy newer writes.
 *
 * <p>So the heir stores a <b>receipt</b> for each such write. A receipt is a withdrawn conflict
 * record of a version without content, whose stamp is the commit time. As a conflict record, it
 * follows its row through splits, merges and moves, reaches all regions, and expires. The real
 * version has a later stamp, which the heir may not know.
 */
public record CompletedWrites(PartitionRows rows) {

  /** The version in the receipt of a write that the failed region has committed at this stamp. */
  public static KeyedRow receiptOf(Mutation write, TransactionId id, Stamp committed) {
    Version version = new Version(write.routedBy().homeEpoch(), committed);
    RowVersion empty =
        new RowVersion(
            version,
            /* tombstone= */ true,
            write.writtenBy(),
            id.committedAt(committed.at()),
            CausalContext.EMPTY,
            Bytes.EMPTY);
    return new KeyedRow(
        write.key(), new StoredRow(version, RecordCodec.encode(write.key(), empty)));
  }

  /**
   * Whether the record reports a transaction's write as lost, although a receipt of the same commit
   * shows that an heir has completed it.
   */
  boolean refutes(ConflictRecord record) {
    RowVersion late = record.loser();
    return record.state() == State.RECORDED
        && late.cause().cause() == Cause.TRANSACTION
        && rows.conflict(new ConflictId(record.key(), new Stamp(late.time(), record.id().origin())))
            .filter(ConflictRecord::isWithdrawnLate)
            .filter(receipt -> RepeatedVersions.isSameCommit(receipt.loser(), late))
            .isPresent();
  }

  /**
   * Withdraws the open records that have a receipt, after a record or a receipt was stored. Regions
   * other than the heir can get the two in either order.
   */
  void onStored(ConflictRecord stored) {
    List<ConflictRecord> affected =
        stored.isWithdrawnLate() ? rows.conflicts(stored.key()) : List.of(stored);
    affected.stream()
        .filter(this::refutes)
        .forEach(record -> rows.putConflict(record.in(State.WITHDRAWN)));
  }
}
