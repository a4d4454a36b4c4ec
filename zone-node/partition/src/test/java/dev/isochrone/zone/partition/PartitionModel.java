package dev.isochrone.zone.partition;

import com.google.common.hash.Hashing;
import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.OutboxRecord;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.RowCountKey;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRow;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A simple reference model of a partition: it keeps every version of every row and every change,
 * and computes everything else from them when asked.
 */
final class PartitionModel {
  /** A command's result without the message text. */
  record Result(Optional<RefusalCode> refusal, Optional<Version> written, Optional<Cursor> cursor) {
    static final Result NOTED = new Result(Optional.empty(), Optional.empty(), Optional.empty());

    static Result refused(RefusalCode code) {
      return new Result(Optional.of(code), Optional.empty(), Optional.empty());
    }

    static Result received(Cursor cursor) {
      return new Result(Optional.empty(), Optional.empty(), Optional.of(cursor));
    }

    static Result of(ApplyResult result) {
      return switch (result) {
        case ApplyResult.Written done ->
            new Result(Optional.empty(), Optional.of(done.version()), Optional.empty());
        case ApplyResult.Refused refused -> refused(refused.refusal().code());
        case ApplyResult.Received received -> received(received.cursor());
        default -> NOTED;
      };
    }
  }

  private final SortedMap<StoredKey, NavigableMap<Version, Bytes>> versions = new TreeMap<>();
  private final List<OutboxRecord> outbox = new ArrayList<>();
  private final SortedMap<OriginPartition, Cursor> cursors = new TreeMap<>();
  private final SortedMap<Origin, Long> acknowledged = new TreeMap<>();
  private final Set<Origin> paused = new HashSet<>();
  private final SortedMap<Integer, ActiveRule> rules = new TreeMap<>();
  private MultiMasterModel multiMaster = new MultiMasterModel();
  private Optional<PreambleCommand.Init> init = Optional.empty();
  private LogPosition applied = LogPosition.START;
  private PartitionMetadata.Time time = PartitionMetadata.Time.NONE;
  private long trimmed;

  List<Result> apply(LogPosition position, LogEntry entry) {
    applied = position;
    if (entry.at().compareTo(time.last()) <= 0) {
      return entry.commands().stream()
          .map(command -> Result.refused(RefusalCode.WROTE_TOO_LATE))
          .toList();
    }
    HlcTimestamp closed = time.closed().max(entry.closed());
    int outboxSizeBefore = outbox.size();
    List<Result> results = new ArrayList<>();
    HlcTimestamp at = entry.at();
    boolean isAnnounced = entry.commands().isEmpty();
    for (Command command : entry.commands()) {
      results.add(apply(command, at, closed));
      if (command instanceof RowCommand.Write) {
        at = at.next();
        isAnnounced = true;
      }
    }
    if (outbox.size() > outboxSizeBefore) {
      Change last = outbox.remove(outbox.size() - 1).change();
      outbox.add(new OutboxRecord(last, closed, closed, true, /* isCopy= */ false));
      isAnnounced = true;
    }
    OutboxWatermark announced =
        isAnnounced ? new OutboxWatermark(outbox.size(), closed) : time.announced();
    time = new PartitionMetadata.Time(entry.end(), closed, announced);
    return results;
  }

  private Result apply(Command command, HlcTimestamp at, HlcTimestamp closed) {
    if (command instanceof RowCommand.Write write) {
      return write(write, at, closed);
    } else if (command instanceof RowCommand.Remote remote) {
      return remote(remote.batch(), closed);
    } else if (command instanceof OutboxCommand.PeerAcked acked) {
      acknowledged.computeIfPresent(
          acked.peer(),
          (peer, before) -> Math.max(before, Math.min(acked.sequence(), outbox.size())));
      trimmed = acknowledged.values().stream().mapToLong(x -> x).min().orElse(0);
    } else if (command instanceof OutboxCommand.Pause pause) {
      paused.remove(pause.peer());
      if (pause.paused() && acknowledged.containsKey(pause.peer())) {
        paused.add(pause.peer());
      }
    } else if (command instanceof RetentionCommand.Remove remove) {
      remove.rows().forEach(this::remove);
      remove.conflicts().forEach(conflict -> multiMaster.conflicts().remove(conflict));
    } else if (command instanceof PreambleCommand.Rule rule) {
      return rule(rule.rule());
    } else if (command instanceof PreambleCommand.Init first && init.isEmpty()) {
      init = Optional.of(first);
      first.peers().forEach(peer -> acknowledged.put(peer, 0L));
    }
    return Result.NOTED;
  }

  private void remove(RowKey chosen) {
    boolean isDropped = rule(chosen.key().tableId()).stream().anyMatch(ActiveRule::isDropped);
    newest(chosen.key())
        .filter(row -> row.version().equals(chosen.version()) && (isDropped || isTombstone(row)))
        .ifPresent(row -> {
          versions.remove(chosen.key());
          rule(chosen.key().tableId())
              .ifPresent(rule -> multiMaster.remove(chosen.key(), rule, this::isKnown));
        });
  }

  private boolean isKnown(Origin origin) {
    return acknowledged.containsKey(origin)
        || init.orElseThrow().identity().self().origin().equals(origin);
  }

  private Result rule(ActiveRule rule) {
    if (init.isEmpty()) {
      return Result.refused(RefusalCode.NOT_READY);
    }
    ActiveRule current = rules.get(rule.tableId());
    if (current == null
        || (rule.ruleVersion() > current.ruleVersion() && rule.policy().equals(current.policy()))) {
      rules.put(rule.tableId(), rule);
    }
    return Result.NOTED;
  }

  private Result write(RowCommand.Write write, HlcTimestamp at, HlcTimestamp closed) {
    if (init.isEmpty()) {
      return Result.refused(RefusalCode.NOT_READY);
    }
    Origin self = init.get().identity().self().origin();
    Stamp stamp = new Stamp(at, self);
    MultiMasterModel next = multiMaster.copy();
    List<Change> changes = new ArrayList<>();
    for (Mutation mutation : write.mutations()) {
      Version version = new Version(mutation.routedBy().homeEpoch(), stamp);
      Optional<StoredRow> current = newest(mutation.key());
      if (rule(mutation.key().tableId()).isEmpty()) {
        return Result.refused(RefusalCode.NOT_READY);
      }
      ActiveRule logged = rule(mutation.key().tableId()).orElseThrow();
      if (mutation.routedBy().homeVersion() < logged.relocatedAt()) {
        return Result.refused(RefusalCode.HOME_MOVING);
      }
      if (!isRouted(mutation)) {
        return Result.refused(RefusalCode.RULE_CHANGED);
      }
      if (current.stream().anyMatch(row -> row.version().compareTo(version) >= 0)) {
        return Result.refused(
            current.orElseThrow().version().homeEpoch() > version.homeEpoch()
                ? RefusalCode.RULE_CHANGED
                : RefusalCode.WROTE_TOO_LATE);
      }
      if (!holds(mutation.condition(), current)) {
        return Result.refused(RefusalCode.CONDITION_FAILED);
      }
      ActiveRule rule = rule(mutation.key().tableId()).orElseThrow();
      if (rule.policy().isPresent()) {
        Optional<RefusalCode> refused = next.write(mutation, rule, stamp);
        if (refused.isPresent()) {
          return Result.refused(refused.get());
        }
        changes.addAll(next.outboxChanges);
        next.outboxChanges.clear();
      } else {
        changes.add(new Change(1, mutation.key(), record(mutation, version)));
      }
    }
    for (Mutation mutation : write.mutations()) {
      if (rule(mutation.key().tableId()).orElseThrow().policy().isEmpty()) {
        Version version = new Version(mutation.routedBy().homeEpoch(), stamp);
        put(mutation.key(), version, record(mutation, version));
      }
    }
    multiMaster = next;
    appendToOutbox(changes, closed);
    int epoch = write.mutations().get(0).routedBy().homeEpoch();
    return new Result(
        Optional.empty(), Optional.of(new Version(epoch, new Stamp(at, self))), Optional.empty());
  }

  private void appendToOutbox(List<Change> changes, HlcTimestamp closed) {
    for (Change change : changes) {
      if (!acknowledged.isEmpty()) {
        Change numbered =
            new Change(outbox.size() + 1, change.kind(), change.key(), change.record());
        outbox.add(new OutboxRecord(numbered, closed, closed, false, /* isCopy= */ false));
      }
    }
  }

  private boolean isRouted(Mutation mutation) {
    ActiveRule rule = rules.get(mutation.key().tableId());
    return rule != null
        && !rule.isDropped()
        && new Mutation.RoutedBy(rule.ruleVersion(), rule.homeEpoch(), rule.relocatedAt())
            .equals(mutation.routedBy())
        && init.orElseThrow().identity().slots().stream()
            .anyMatch(range -> range.contains(mutation.key().slot().orElseThrow()));
  }

  private static boolean holds(Condition condition, Optional<StoredRow> current) {
    if (condition instanceof Condition.IsVersion is) {
      return current.isPresent() && current.get().version().equals(is.version());
    }
    return condition != Condition.Absent.ABSENT || current.isEmpty() || isTombstone(current.get());
  }

  private static Bytes record(Mutation mutation, Version version) {
    return RecordCodec.encode(
        mutation.key(),
        new RowVersion(
            version,
            mutation.document().isEmpty(),
            mutation.writtenBy(),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            mutation.document().orElse(Bytes.EMPTY)));
  }

  private Result remote(ChangeBatch batch, HlcTimestamp closed) {
    OriginPartition origin = batch.source().origin();
    Cursor cursor = cursors.getOrDefault(origin, Cursor.NONE);
    boolean isRemote =
        init.isPresent() && !init.get().identity().self().origin().equals(origin.origin());
    if (!isRemote || batch.interval().from() > cursor.sequence()) {
      return Result.received(cursor);
    }
    MultiMasterModel after = multiMaster.copy();
    List<Change> homed = new ArrayList<>();
    for (Change change : batch.changes()) {
      if (change.sequence() > cursor.sequence()) {
        Optional<RefusalCode> refused = addRemoteChange(change, origin.origin(), after, homed);
        if (refused.isPresent()) {
          return Result.refused(refused.get());
        }
      }
    }
    multiMaster = after;
    appendToOutbox(List.copyOf(multiMaster.outboxChanges), closed);
    multiMaster.outboxChanges.clear();
    homed.forEach(change -> put(change.key(), version(change), change.record()));
    Cursor next =
        new Cursor(
            Math.max(cursor.sequence(), batch.interval().to()),
            batch.interval().to() < cursor.sequence()
                ? cursor.frontier()
                : cursor.frontier().max(batch.closed()),
            batch.source().layoutVersion(),
            batch.source().partitions(),
            Math.max(cursor.settled(), batch.settled()),
            Cursor.Freezes.NONE,
            HlcTimestamp.MAX);
    cursors.put(origin, next);
    return Result.received(next);
  }

  private Optional<RefusalCode> addRemoteChange(
      Change change, Origin from, MultiMasterModel after, List<Change> homed) {
    ActiveRule rule = rules.get(change.key().tableId());
    if (rule == null) {
      return Optional.of(RefusalCode.NOT_READY);
    }
    if (rule.policy().isPresent()) {
      Origin self = init.orElseThrow().identity().self().origin();
      return after.mergeRemote(change, rule, from, self);
    }
    try {
      RecordCodec.decode(change.key(), change.record());
    } catch (FormatException e) {
      return Optional.of(RefusalCode.INVALID_REQUEST);
    }
    homed.add(change);
    return Optional.empty();
  }

  private static Version version(Change change) {
    try {
      return RecordCodec.decode(change.key(), change.record()).version();
    } catch (FormatException e) {
      throw new AssertionError(e);
    }
  }

  private void put(StoredKey key, Version version, Bytes record) {
    versions.computeIfAbsent(key, row -> new TreeMap<>()).putIfAbsent(version, record);
  }

  /** The rows of multi-master tables. */
  MultiMasterModel multiMaster() {
    return multiMaster;
  }

  Optional<StoredRow> newest(StoredKey key) {
    Optional<StoredRow> row = multiMaster.stored(key);
    return row.isPresent() ? row : newestHomed(key);
  }

  private Optional<StoredRow> newestHomed(StoredKey key) {
    return Optional.ofNullable(versions.get(key))
        .map(NavigableMap::lastEntry)
        .map(newest -> new StoredRow(newest.getKey(), newest.getValue()));
  }

  /** All versions of a row, including those that were never the newest. */
  List<Version> versionsOf(StoredKey key) {
    return multiMaster.rows().containsKey(key)
        ? List.of(newest(key).orElseThrow().version())
        : List.copyOf(versions.getOrDefault(key, new TreeMap<>()).keySet());
  }

  Optional<ActiveRule> rule(int tableId) {
    return Optional.ofNullable(rules.get(tableId));
  }

  List<OutboxRecord> pendingChanges() {
    return outbox.subList((int) trimmed, outbox.size());
  }

  PartitionMetadata metadata() {
    SortedMap<RowCountKey, Long> counts = new TreeMap<>();
    BigInteger digest = BigInteger.ZERO;
    for (ConflictRecord conflict : multiMaster.conflicts().values()) {
      digest = digest.add(hash(conflict.id().encode(), ConflictCodec.encode(conflict)));
    }
    Set<StoredKey> keys = new TreeSet<>(versions.keySet());
    keys.addAll(multiMaster.rows().keySet());
    for (StoredKey key : keys) {
      StoredRow row = newest(key).orElseThrow();
      digest = digest.add(hash(new RowKey(key, row.version()).encode(), row.record()));
      if (!isTombstone(row)) {
        counts.merge(new RowCountKey(key.tableId(), row.version().stamp().origin()), 1L, Long::sum);
      }
    }
    SortedMap<Origin, PeerProgress> peers = new TreeMap<>();
    acknowledged.forEach((peer, sequence) ->
        peers.put(
            peer,
            new PeerProgress(
                PeerProgress.State.ACTIVE, sequence, paused.contains(peer), Optional.empty())));
    return new PartitionMetadata(
        applied,
        init.map(PreambleCommand.Init::identity),
        time,
        new PartitionMetadata.OutboxMarks(outbox.size(), trimmed),
        Lineage.INTACT,
        new Digest(digest.shiftRight(64).longValue(), digest.longValue()),
        0,
        new PartitionMetadata.Parts(
            cursors,
            peers,
            rules,
            counts,
            Departures.NONE,
            new ForgottenDeletions(multiMaster.forgotten),
            Freeze.NONE,
            SplitProgress.NONE));
  }

  /** The digest of docs/formats.md, section 11, computed with unbounded integers. */
  private static BigInteger hash(Bytes key, Bytes value) {
    return new BigInteger(
        1,
        Hashing.murmur3_128()
            .newHasher()
            .putBytes(key.shared())
            .putBytes(value.shared())
            .hash()
            .asBytes());
  }

  private static boolean isTombstone(StoredRow row) {
    return RecordCodec.isTombstone(row.record());
  }
}
