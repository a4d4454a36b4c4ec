package dev.isochrone.zone.store.record;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.OutboxWatermark;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Everything a partition keeps besides rows, outbox changes, conflict records and sessions, at one
 * log position. Small, immutable and written with every flush.
 *
 * @param applied rows, outbox and metadata contain the effects of all entries up to this position
 *     and of none after it
 * @param identity empty until the log's INIT command
 * @param time the timestamps of the log
 * @param outbox the first and last sequence of the outbox
 * @param lineage whether the partition may have lost changes with older disks, and how peers number
 *     its outbox since then
 * @param digest a digest over rows and conflict records
 * @param sessionDigest a digest over sessions; 0 in metadata that was read from a store
 */
public record PartitionMetadata(
    LogPosition applied,
    Optional<PartitionIdentity> identity,
    Time time,
    OutboxMarks outbox,
    Lineage lineage,
    Digest digest,
    long sessionDigest,
    Parts parts) {

  /** Whether the partition's own region departs, so that it serves no writes and strong reads. */
  public boolean isDeparting() {
    return identity.isPresent() && parts.departures().contains(identity.get().self().origin());
  }

  /**
   * Whether this is a dropped table whose rows and conflict records are gone from the partition.
   */
  public boolean isCleared(int tableId) {
    ActiveRule rule = ActiveRules.find(parts.rules(), tableId);
    return rule != null && rule.isCleared();
  }

  /**
   * Whether this partition's log has all tables, departures and home versions that another
   * partition's log has. A partition must know these before it absorbs the other one in a merge.
   * Its freeze must be at least as new, each departure must have reached the same stage or a later
   * one, and it must have a rule for each table that the other one has not dropped.
   */
  public boolean knowsDirectoryOf(PartitionMetadata other) {
    return parts.freeze().homeVersion() >= other.parts.freeze().homeVersion()
        && other.parts.departures().byOrigin().values().stream()
            .allMatch(parts.departures()::hasReached)
        && other.parts.rules().values().stream()
            .allMatch(rule ->
                rule.isDropped() || ActiveRules.find(parts.rules(), rule.tableId()) != null);
  }

  /** Returns a copy with another digest and other counts of rows. */
  public PartitionMetadata withContent(Digest sum, SortedMap<RowCountKey, Long> counts) {
    return new PartitionMetadata(
        applied, identity, time, outbox, lineage, sum, sessionDigest, parts.withRowCounts(counts));
  }

  /** Returns a copy with another {@code sessionDigest}. */
  public PartitionMetadata withSessionDigest(long other) {
    return new PartitionMetadata(applied, identity, time, outbox, lineage, digest, other, parts);
  }

  /**
   * The timestamps of the log.
   *
   * @param last the latest timestamp in the log
   * @param closed no local version at or below this timestamp will be created
   * @param announced the outbox position and closed timestamp that peers may be sent
   */
  public record Time(HlcTimestamp last, HlcTimestamp closed, OutboxWatermark announced) {
    public static final Time NONE =
        new Time(HlcTimestamp.MIN, HlcTimestamp.MIN, OutboxWatermark.NOTHING);

    /**
     * The resolved timestamp: no local version with a time at or below it will be created. Without
     * a prepared transaction it is {@code closed}. A prepared transaction holds it at the tick
     * before the oldest such transaction.
     *
     * <p>This record has no field for that time. But the log entry that prepares a transaction
     * always updates {@code announced}, and there {@code resolved} is before {@code closed} only
     * while a prepared transaction holds it back. So the method takes the time from {@code
     * announced} in that case. Otherwise it takes this record's {@code closed}, which can be later
     * than the announced one.
     */
    public HlcTimestamp resolved() {
      return announced.closed().isAfter(announced.resolved()) ? announced.resolved() : closed;
    }
  }

  /**
   * The ends of the outbox.
   *
   * @param last the last sequence that was assigned
   * @param trimmed all changes up to this sequence are deleted
   */
  public record OutboxMarks(long last, long trimmed) {
    public static final OutboxMarks EMPTY = new OutboxMarks(0, 0);

    public OutboxMarks {
      if (trimmed < 0 || last < trimmed) {
        throw new IllegalArgumentException(
            "outbox trimmed up to " + trimmed + ", but its last sequence is " + last);
      }
    }
  }

  /**
   * The parts of the metadata that grow with the cluster: with its regions, tables and splits.
   *
   * @param cursors progress of each remote partition that sends changes
   * @param peers progress of each region that receives the outbox
   * @param rules by table id, how the table's rows are routed and its writes merged. Apply can't
   *     read the directory, so these rules come through the log
   * @param rowCounts number of live rows
   * @param departures regions that leave or have left
   * @param forgotten covers the deletions that were removed from {@code vector} tables, which keep
   *     siblings, so that a new write of such a row still replaces the deletion in other regions
   * @param freeze the last freeze of homes in this log
   * @param split what the partition keeps about splits
   */
  public record Parts(
      SortedMap<OriginPartition, Cursor> cursors,
      SortedMap<Origin, PeerProgress> peers,
      SortedMap<Integer, ActiveRule> rules,
      SortedMap<RowCountKey, Long> rowCounts,
      Departures departures,
      ForgottenDeletions forgotten,
      Freeze freeze,
      SplitProgress split) {
    public static final Parts EMPTY =
        new Parts(
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            Departures.NONE,
            ForgottenDeletions.NONE,
            Freeze.NONE,
            SplitProgress.NONE);

    public Parts {
      cursors = CursorMap.of(cursors);
      peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
      rules = SharedMap.copyOf(rules);
      rowCounts = SharedMap.copyOf(rowCounts);
    }

    public Parts with(SplitProgress next) {
      return new Parts(cursors, peers, rules, rowCounts, departures, forgotten, freeze, next);
    }

    public Parts withRules(SortedMap<Integer, ActiveRule> next) {
      return new Parts(cursors, peers, next, rowCounts, departures, forgotten, freeze, split);
    }

    private Parts withRowCounts(SortedMap<RowCountKey, Long> next) {
      return new Parts(cursors, peers, rules, next, departures, forgotten, freeze, split);
    }

    public Parts withPeers(SortedMap<Origin, PeerProgress> next) {
      return new Parts(cursors, next, rules, rowCounts, departures, forgotten, freeze, split);
    }
  }

  public static final PartitionMetadata EMPTY =
      new PartitionMetadata(
          LogPosition.START,
          Optional.empty(),
          Time.NONE,
          OutboxMarks.EMPTY,
          Lineage.INTACT,
          Digest.ZERO,
          0,
          Parts.EMPTY);
}
