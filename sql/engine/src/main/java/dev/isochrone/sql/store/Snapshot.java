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

/** The moment at which a statement reads: at the leaders if it is strong, or else in copies. */
public interface Snapshot {
  /** The time as of which the statement reads. Empty until it has read at a fixed time. */
  Optional<HlcTimestamp> moment();

  /**
   * Chooses a moment that suits all these rows. Call it before the statement's first read. A weak
   * read, which uses the region's copies, also names its indexes, without ranges.
   *
   * @param isSuitable tests the chosen moment, and may read at it. If it returns false, a weak read
   * gives the moment up
   * @return the result of {@code isSuitable}
   */
  boolean announce(Map<TableSpec, List<ScanRange>> reads, BooleanSupplier isSuitable);

  /**
   * Whether reads of this table use the statement's moment. All tables that are covered agree with
   * each other.
   */
  boolean covers(TableSpec table);

  /** Whether reads should avoid an index, because it may disagree with the rows that they see. */
  boolean isBeforeIndex(TableSpec entries);

  /** Whether the local copy of a range would make the moment of a weak read old. */
  boolean isLagging(TableSpec table, ScanRange range);

  /**
   * Keeps the snapshot of a statement that could still run again from moving later, in the regions
   * that it has read. It asks no others.
   *
   * @return whether the rest of the statement can read in these homes without a conflict
   */
  boolean pin(Supplier<Set<Region>> homes);

  /** Chooses a moment that suits all tables, or only their rows in this region. Call it first. */
  void pinAll(boolean isLocal);
}
