package dev.isochrone.zone.sql.erasure;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.Table;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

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
   * The deleted rows of a range that are not erased, lazily. Each comes with some fields of its
   * last versions and of its lost ones, as far as they are known.
   */
  Iterator<Map.Entry<Key, List<Document>>> listDeleted(
      TableSpec table, ScanRange range, int versionsMax, Collection<String> fields);

  /** Erases these rows, except for those that exist. */
  void eraseDeleted(TableSpec table, Collection<Key> keys);

  /** Erases rows of a table that is not transactional, and returns their number. */
  long erasePrefix(TableSpec table, Key prefix);

  /**
   * Tells restores to leave out versions up to a time. The prefixes have one length, and no home.
   */
  void record(Table table, Collection<Key> prefixes, HlcTimestamp upTo);

  /** A time after the versions that this erasure has seen. */
  HlcTimestamp now();
}
