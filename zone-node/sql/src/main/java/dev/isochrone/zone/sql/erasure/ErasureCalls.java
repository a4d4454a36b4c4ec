package dev.isochrone.zone.sql.erasure;

import com.google.common.collect.SetMultimap;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.Table;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one erasure needs of the cluster beyond transactions, within this node's residency domain.
 * Calls block, check no grants, and throw {@code SqlException}.
 *
 * <p>An erasure first deletes rows in an ordinary transaction. Their values are then still in
 * history, as are those of children and index entries that were deleted long ago. So the erasure
 * lists deleted rows, follows foreign keys and indexes through their former versions, records what
 * it finds for restores, and erases it. Where failovers, conflicts or torn transactions may have
 * made the past of an index differ from that of its table, the erasure scans instead of trusting
 * the index.
 *
 * <p>{@code NARROW_ERASURES} is a format feature. Calls that need it work only once the cluster's
 * format level includes it.
 */
public interface ErasureCalls {
  /**
   * Refuses a table of another residency domain, or one whose rows a failover or move may bring
   * back.
   */
  void checkErasable(TableSpec table);

  /**
   * Refuses a prefix of stored keys that can match rows of another domain. The erasure would not
   * reach those rows, but restores would leave them out.
   */
  void checkInDomain(TableSpec table, Key prefix);

  /**
   * Keeps two kinds of dropped tables from being undropped, because they may still have the erased
   * values: those with the same ancestry as this table, such as its form before a rewrite, and
   * those whose foreign keys referred to it.
   */
  void markDropped(TableSpec table);

  /**
   * A stored row with the requested fields of its former versions, and of those that have lost a
   * conflict, as far as they are known.
   *
   * @param isComplete whether its leader still has the last version, or for {@link #listPast} each
   *     version that was replaced within the window of history. It needs {@code NARROW_ERASURES}
   */
  record Listed(Key key, List<Document> versions, boolean isComplete) {}

  /**
   * Lazily lists the rows in these disjoint ranges that are deleted but not yet erased, with their
   * last versions. Only a range within one partition key may have bounds, and only with {@code
   * NARROW_ERASURES}.
   */
  Iterator<Listed> listDeleted(
      TableSpec table, Collection<ScanRange> ranges, int versionsMax, Collection<String> fields);

  /**
   * Like {@code listDeleted}, but for all rows, also living and erased ones, and with all their
   * former versions. It needs {@code NARROW_ERASURES}.
   */
  Iterator<Listed> listPast(
      TableSpec table, Collection<ScanRange> ranges, Collection<String> fields);

  /**
   * The last versions of a few deleted rows, as far as any replica has them. A leader can lose
   * history that other replicas still have. It needs {@code NARROW_ERASURES}, and all nodes that
   * have copies.
   */
  SetMultimap<Key, Document> findLastVersions(
      TableSpec table, List<Key> keys, Collection<String> fields);

  /** The ids of those tables that may have conflict records. It needs {@code NARROW_ERASURES}. */
  Set<Integer> findConflicts(List<TableSpec> tables);

  /** Whether conflict records stay at least this long, by this node's settings. */
  boolean keepsConflictsFor(Duration time);

  /** When the last failover has ended; MIN if there was none, and MAX if one has not ended. */
  HlcTimestamp lastFailover();

  /**
   * When a region last lost writes and the others kept parts of its transactions; MIN if none has.
   */
  HlcTimestamp lastTornTransactions();

  /** Erases these deleted rows of several tables. A row that exists again is left alone. */
  void eraseDeleted(Map<TableSpec, ? extends Collection<Key>> rows);

  /** Erases rows of a table that is not transactional, and returns their number. */
  long erasePrefix(TableSpec table, Key prefix);

  /**
   * Tells restores to leave out the versions up to a time of all rows whose keys begin with one of
   * the prefixes. The prefixes all have the same length. In a table with a locality, they omit the
   * home with which stored keys begin.
   */
  void record(Table table, Collection<Key> prefixes, HlcTimestamp upTo);

  /** A time after the versions that this erasure has seen. */
  HlcTimestamp now();
}
