package dev.isochrone.backup.run;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.backup.Catalog;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The cluster as a backup uses it.
 *
 * <p>A backup saves the <b>catalog</b>, which has the definitions of tables, domains, users and
 * subjects. It saves each table's rows as a <b>chain</b>: the rows as of one moment, the
 * <b>base</b>, followed by their changes. A chain advances only when all homes do. So while a home
 * is down, a <b>branch</b> saves the changes of the other homes apart.
 */
public interface BackupSource {
  /** Reads a catalog of at least this version, with the recorded changes after that version. */
  Catalog catalog(long versionMin) throws RefusedException, BackupException;

  /** Finds the regions that are down or cut off. Later calls ask the other regions first. */
  @CanIgnoreReturnValue
  Away findAway();

  /**
   * Returns the rows of a table of a catalog, which may be a dropped one that is kept.
   *
   * @param without the homes that a branch leaves out; empty for a chain
   */
  Rows rowsOf(Catalog catalog, TableSpec table, Set<Region> without);

  /** Tells the cluster up to which moment the backup can restore, and what holds it up. */
  void report(Coverage coverage) throws RefusedException, InterruptedException;

  /**
   * The regions that are down or cut off.
   *
   * @param answering those of them that the backup still reaches
   */
  record Away(Set<Region> regions, Set<Region> answering) {}

  /**
   * The rows of one table, for one chain and round. Calls never return those of another table. If
   * the table has lost its name since the catalog, they may refuse with any code.
   */
  interface Rows {
    /** Reads a bounded part of the base. */
    Page copy(Chain chain) throws RefusedException, InterruptedException, FormatException;

    /** Reads the next changes. */
    Page follow(Chain chain) throws RefusedException, InterruptedException, FormatException;
  }

  /**
   * Rows, and the chain that continues after them.
   *
   * @param lastChanges the time of the last change by each home
   */
  record Page(List<SavedRows.Row> rows, Chain chain, Map<Region, HlcTimestamp> lastChanges) {
    public Page(List<SavedRows.Row> rows, Chain chain) {
      this(rows, chain, Map.of());
    }
  }
}
