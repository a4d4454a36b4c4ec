package dev.isochrone.zone.sql;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.ddl.RowReplay;
import dev.isochrone.wire.conflict.LostTransaction;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds, reads and settles the writes of lost transactions. Each write that a failover has lost is
 * a conflict record of a transactional table, and the calls go to the leaders of their rows. A
 * record is <b>open</b> until it is <b>settled</b>, which an operator does by replaying it or
 * giving it up. Calls block, and throw {@code SqlException}.
 */
public interface LostRecords {

  /**
   * A conflict record without its lost version.
   *
   * @param transaction the commit time as 16 hexadecimal digits, and a hash of the commit
   * @param isChunk whether the row is a part of a large value
   * @param origin the region that wrote the lost version
   * @param heir the region whose version has won; empty from a server of 0.4.0
   * @param id empty if the row's key must not enter this region
   * @param previous the time of the lost version that this one had replaced; 0 if that version was
   *     not lost
   */
  record Entry(
      String transaction,
      TableSpec table,
      boolean isChunk,
      Origin origin,
      Optional<Origin> heir,
      Region home,
      ConflictRecord.State state,
      Optional<ConflictId> id,
      long previous) {
    boolean isOpen() {
      return state == ConflictRecord.State.RECORDED;
    }

    public StoredKey key() {
      return id.orElseThrow().key();
    }
  }

  /**
   * What the heir remembers of a lost version.
   *
   * @param base the row that the version had replaced; empty if history no longer has it
   * @param hasSurvived whether the heir has completed its commit, below format level 5
   */
  record Past(Optional<LostTransaction.Content> base, boolean hasSurvived) {}

  /**
   * The records in the order of their transactions, whose ids must be greater than {@code after}
   * and begin with {@code prefix}.
   */
  Iterator<Entry> find(Directory directory, String after, String prefix);

  /**
   * The versions of records, except for erasures and erased rows. Fails if a record was settled
   * since it was found.
   */
  Map<Entry, RowReplay.Write> read(List<Entry> entries);

  /** The pasts of records, from the history of their heirs. Empty below format level 5. */
  Map<Entry, Past> recall(List<Entry> entries);

  /** Settles records, and writes no row. */
  void mark(List<Entry> entries, Settlement settlement);
}
