package dev.isochrone.zone.transaction.participant;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Visibility;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.scan.Scan;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads the former versions of rows from a replica's history, for one page of an erasure. It keeps
 * only the requested fields of each version, because rows can be large. Blocks on the disk; not
 * thread-safe.
 */
public final class FormerVersions {
  /** These bound {@link #all}, for one row and for all rows. */
  private static final int ROW_BYTES_MAX = 1 << 20;

  private static final int BYTES_MAX = 16 << 20;

  private final PartitionReplica replica;
  private final RowSealer sealer;
  private final TableSpec table;
  private final Set<String> fields;
  private long bytes;

  /** The former versions of one row, reduced to the wanted fields. Equal results count once. */
  public static final class OfRow {
    static final OfRow UNKNOWN = new OfRow(/* isComplete= */ false);

    private final Set<Bytes> documents = new HashSet<>();
    private long bytes;
    private boolean isComplete;

    private OfRow(boolean isComplete) {
      this.isComplete = isComplete;
    }

    /** The encoded fields of each version. */
    public Set<Bytes> documents() {
      return Collections.unmodifiableSet(documents);
    }

    /** Whether history has lost none of the versions that were asked for. */
    public boolean isComplete() {
      return isComplete;
    }

    long bytes() {
      return bytes;
    }

    private void add(Bytes document) {
      bytes += documents.add(document) ? document.length() : 0;
    }
  }

  FormerVersions(PartitionReplica replica, RowSealer sealer, TableSpec table, Set<String> fields) {
    this.replica = replica;
    this.sealer = sealer;
    this.table = table;
    this.fields = fields;
  }

  /**
   * The last versions of each deleted row, at most {@code versionsMax} of them. They count as
   * complete if history still has the very last one, which the deletion has replaced.
   */
  Map<StoredKey, OfRow> last(Set<StoredKey> keys, int versionsMax) throws RefusedException {
    Map<StoredKey, NavigableMap<Version, Outcome<Optional<Bytes>>>> found = new HashMap<>();
    replica
        .store()
        .history()
        .forEachFormer(
            table.id(),
            versionsMax == 0 ? Set.of() : keys,
            (key, old) -> {
              var versions = found.computeIfAbsent(key, any -> new TreeMap<>());
              if (!RecordCodec.isTombstone(old.record())) {
                versions.put(old.version(), fieldsOf(key, old.record()));
              }
              if (versions.size() > versionsMax) {
                versions.pollFirstEntry();
              }
            });
    HlcTimestamp floor = replica.store().history().floor(table.id());
    Map<StoredKey, OfRow> rows = Maps.toMap(keys, key -> new OfRow(isLastKept(key, floor)));
    for (var row : found.entrySet()) {
      for (var version : row.getValue().values()) {
        version.orThrow().ifPresent(requireNonNull(rows.get(row.getKey()))::add);
      }
    }
    return rows;
  }

  /**
   * Whether history still has the version that the row's deletion has replaced. The row's newest
   * version is that deletion. If it is later than the floor, the table can still be read as of just
   * before it, so the replaced version is there. Also true if the store has no version of the row.
   *
   * @param floor the earliest time as of which all rows of the table can be read
   */
  private boolean isLastKept(StoredKey key, HlcTimestamp floor) {
    return replica.store().newest(key).map(row -> row.time().isAfter(floor)).orElse(true);
  }

  /** All versions of each row, as far as they are known and fit. Without fields it reads none. */
  Map<StoredKey, OfRow> all(Set<StoredKey> keys, HybridClock clock) throws RefusedException {
    Map<StoredKey, OfRow> rows = Maps.toMap(keys, any -> new OfRow(/* isComplete= */ true));
    if (fields.isEmpty()) {
      return rows;
    }
    var history = replica.store().history();
    history.forEachFormer(
        table.id(), keys, (key, old) -> add(key, old.record(), requireNonNull(rows.get(key))));
    // If the floor is later than the start of the window, history lacks a part of the window, and
    // any row may have had further versions. The floor is read last, because the read above raises
    // it if it finds a damaged file.
    if (history.floor(table.id()).isAfter(windowStart(table, clock.now()))) {
      rows.values().forEach(row -> row.isComplete = false);
    }
    return rows;
  }

  /**
   * The start of the table's window of history, or the time of its load if that is later. If that
   * moment lies within a patch of a staged commit, the result is the patch's start, because a read
   * as of that moment needs the versions from before the patch. No reader sees a change that the
   * table has stored before this time.
   */
  public static HlcTimestamp windowStart(TableSpec table, HlcTimestamp now) {
    long millis = Math.max(0, now.millis() - table.attributes().history().toMillis());
    return new Visibility(table)
        .storedAt(HlcTimestamp.of(millis, 0).max(table.load().loadedAt()))
        .earliest();
  }

  private void add(StoredKey key, Bytes record, OfRow row) {
    if (RecordCodec.isTombstone(record)) {
      return;
    }
    Optional<Bytes> document = fieldsOf(key, record).toOptional().flatMap(found -> found);
    if (document.isEmpty() || row.bytes >= ROW_BYTES_MAX || bytes >= BYTES_MAX) {
      row.isComplete = false;
    } else if (!row.documents.contains(document.get())) {
      row.add(document.get());
      bytes += document.get().length();
    }
  }

  /** Adds the versions in a row's conflict records. */
  void addLost(StoredKey key, OfRow row) throws RefusedException, FormatException {
    for (ConflictRecord lost : PartitionRows.conflicts(replica.store(), key)) {
      fieldsOf(key, RecordCodec.encode(key, lost.loser())).orThrow().ifPresent(row::add);
    }
  }

  /** The wanted fields of a version, encoded; empty if the version has no document. */
  private Outcome<Optional<Bytes>> fieldsOf(StoredKey key, Bytes record) {
    try {
      Document whole = sealer.document(key, RecordCodec.decode(key, record)).orElse(null);
      if (whole == null) {
        return Outcome.done(Optional.empty());
      }
      Document some = new Document(Maps.filterKeys(whole.fields(), fields::contains));
      return Outcome.done(Optional.of(DocumentCodec.encode(some)));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    } catch (FormatException e) {
      return Outcome.refused(Scan.corrupt());
    }
  }
}
