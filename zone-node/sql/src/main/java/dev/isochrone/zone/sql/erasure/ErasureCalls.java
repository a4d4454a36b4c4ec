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
 */
public interface ErasureCalls {
  /**
   * Refuses a table of another residency domain, or one whose rows a failover or move may bring
   * back.
   */
  void checkErasable(TableSpec table);

  /**
   * Refuses a stored prefix that can match rows of another domain, which restores would then leave
   * out.
   */
  void checkInDomain(TableSpec table, Key prefix);

  /** Keeps the predecessors of a table and its dropped children from being undropped. */
  void markDropped(TableSpec table);

  /**
   * A stored row with some fields of its former and lost versions, as far as they are known.
   *
   * @param isComplete whether its leader still has the last version, or for {@link #listPast} each
   *     version that was replaced within the window of history. It needs {@code NARROW_ERASURES}
   */
  record Listed(Key key, List<Document> versions, boolean isComplete) {}

  /**
   * The deleted rows of disjoint ranges that are not erased, lazily, with their last versions. Only
   * a range within one partition key may have bounds, and only with {@code NARROW_ERASURES}.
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
   * The last versions of a few deleted rows, as far as any replica has them. It needs {@code
   * NARROW_ERASURES}, and all nodes that have copies.
   */
  SetMultimap<Key, Document> findLastVersions(
      TableSpec table, List<Key> keys, Collection<String> fields);

  /** The ids of those tables that may have conflict records. It needs {@code NARROW_ERASURES}. */
  Set<Integer> findConflicts(List<TableSpec> tables);

  /** Whether conflict records stay at least this long, by this node's settings. */
  boolean keepsConflictsFor(Duration time);

  /** When the last failover has ended; MIN if there was none. */
  HlcTimestamp lastFailover();

  /**
   * When a region last lost writes and the others kept parts of its transactions; MIN if none has.
   */
  HlcTimestamp lastTornTransactions();

  /** Erases these rows of several tables, except for those that exist. */
  void eraseDeleted(Map<TableSpec, ? extends Collection<Key>> rows);

  /** Erases rows of a table that is not transactional, and returns their number. */
  long erasePrefix(TableSpec table, Key prefix);

  /**
   * Tells restores to leave out versions up to a time. The prefixes have one length, and no home.
   */
  void record(Table table, Collection<Key> prefixes, HlcTimestamp upTo);

  /** A time after the versions that this erasure has seen. */
  HlcTimestamp now();
}
