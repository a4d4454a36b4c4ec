package dev.isochrone.sql.store;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The moment as of which a statement reads.
 *
 * <p>A strong statement reads at the leaders. A read at a further leader can move its snapshot to a
 * later time, unless the snapshot is <b>pinned</b> in that region.
 *
 * <p>A <b>weak</b> statement reads this region's copies. These lag by different amounts, so it
 * chooses a moment that all copies which it needs can serve. That moment never moves.
 */
public interface Snapshot {
  /** The time as of which the statement reads. Empty until it has read at a fixed time. */
  Optional<HlcTimestamp> moment();

  /**
   * Chooses a moment that suits all these rows. Call it before the statement's first read. A weak
   * read, which uses the region's copies, also names its indexes, without ranges.
   *
   * @param isSuitable tests the chosen moment, and may read at it. If it returns false, a weak read
   *     gives the moment up
   * @return the result of {@code isSuitable}
   */
  boolean announce(Map<TableSpec, List<ScanRange>> reads, BooleanSupplier isSuitable);

  /**
   * Whether reads of this table use the statement's moment. All tables that are covered agree with
   * each other.
   */
  boolean covers(TableSpec table);

  /**
   * Whether reads should avoid an index, because it may disagree with the rows that they see. For
   * example, an index that was built after the moment lacks entries as of that moment.
   *
   * @param entries the table that stores the index
   */
  boolean isBeforeIndex(TableSpec entries);

  /** Whether the local copy of a range would make the moment of a weak read old. */
  boolean isLagging(TableSpec table, ScanRange range);

  /**
   * Stops the snapshot from moving to a later time, in the regions that the statement has read so
   * far. It asks no other regions. A caller does this before it sends the first rows to the client,
   * or before it waits for locks. It has an effect only in a statement that could still be undone
   * and run again after a conflict.
   *
   * @param homes the regions that the rest of the statement may read
   * @return whether the rest of the statement can read in these homes without a conflict
   */
  boolean pin(Supplier<Set<Region>> homes);

  /**
   * Pins a strong snapshot at a moment that suits all tables, or with {@code isLocal} only their
   * rows in this region. Call it before the first read.
   */
  void pinAll(boolean isLocal);
}
