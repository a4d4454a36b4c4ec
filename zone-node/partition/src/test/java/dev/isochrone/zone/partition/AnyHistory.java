package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.LOCAL;
import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.Entries.REMOTE_2;
import static dev.isochrone.zone.partition.Entries.TABLE;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Generates random log entries for the model's current state: mostly valid ones, and some that a
 * faulty peer, an outdated client or a former leader could cause.
 */
final class AnyHistory {
  static final int ROWS = 10;
  static final int SHARED_ROWS = 3;
  static final int LWW_TABLE = 11;
  static final int VECTOR_TABLE = 12;
  private static final int OTHER_TABLE = 8;
  private static final int[] TABLES = {TABLE, TABLE, OTHER_TABLE, LWW_TABLE, VECTOR_TABLE};

  private static final List<Origin> ORIGINS = List.of(REMOTE, REMOTE_2, LOCAL);

  private final RandomGenerator random;
  private final PartitionModel model;
  private final Map<OriginPartition, List<Change>> remoteChanges = new TreeMap<>();
  private final Set<Stamp> used = new HashSet<>();
  private final List<ConflictRecord> reportedConflicts = new ArrayList<>();

  AnyHistory(RandomGenerator random, PartitionModel model) {
    this.random = random;
    this.model = model;
  }

  /** The only row of the other table. */
  static StoredKey inOtherTable() {
    return StoredKey.row(OTHER_TABLE, Entries.key(1).slot().orElseThrow(), Entries.key(1).tuple());
  }

  LogEntry next() {
    List<Command> commands = new ArrayList<>();
    for (int i = random.nextInt(5); i > 0; i--) {
      commands.add(command());
    }
    HlcTimestamp last = model.metadata().time().last();
    HlcTimestamp at =
        random.nextInt(10) == 0 && last.packed() > 0
            ? new HlcTimestamp(last.packed() - random.nextLong(Math.min(last.packed(), 3)))
            : last.plus(1 + random.nextInt(3));
    int timestampCount = LogEntry.timestampCount(commands);
    HlcTimestamp end = at.plus(timestampCount - 1);
    boolean heldBack = random.nextInt(4) == 0;
    HlcTimestamp closed =
        heldBack ? new HlcTimestamp(Math.max(0, end.packed() - random.nextInt(5))) : end;
    return new LogEntry(at, closed, commands);
  }

  private Command command() {
    if (model.metadata().identity().isEmpty()) {
      return random.nextInt(3) == 0 ? rule() : Entries.INIT;
    }
    return switch (random.nextInt(22)) {
      case 0 -> Entries.INIT;
      case 1 -> rule();
      case 2, 3 -> acked();
      case 4 -> random.nextInt(3) == 0 ? pause() : acked();
      case 5, 6, 7, 8, 9, 10 -> new RowCommand.Remote(batch(), LateChanges.NONE, 0);
      case 11, 12 -> remove();
      default -> write();
    };
  }

  private PreambleCommand.Rule rule() {
    int table = TABLES[random.nextInt(TABLES.length)];
    Optional<ActiveRule> current = model.rule(table);
    if (current.isPresent() && random.nextInt(6) == 0) {
      return new PreambleCommand.Rule(current.get().dropped());
    }
    int version = current.map(ActiveRule::ruleVersion).orElse(1) + random.nextInt(-1, 2);
    boolean other = current.isPresent() && random.nextInt(5) == 0;
    boolean shared = table == LWW_TABLE || table == VECTOR_TABLE;
    ConflictPolicy policy =
        (table == VECTOR_TABLE) != other ? ConflictPolicy.VECTOR : ConflictPolicy.LWW;
    return new PreambleCommand.Rule(
        shared != (other && random.nextBoolean())
            ? Samples.multiMaster(table, Math.max(1, version), 1, policy)
            : new ActiveRule(
                table,
                Math.max(1, version),
                1,
                TableLocality.REGIONAL_BY_ROW,
                Partitioning.HASH,
                1,
                Optional.empty()));
  }

  /** Chooses live and deleted rows, some by an older version, and conflict records. */
  private RetentionCommand.Remove remove() {
    List<RowKey> rows = new ArrayList<>();
    for (int i = random.nextInt(ROWS); i >= 0; i--) {
      StoredKey key = random.nextInt(10) == 0 ? inOtherTable() : key(i);
      List<Version> versions = model.versionsOf(key);
      if (!versions.isEmpty()) {
        int back = Math.min(versions.size(), random.nextInt(6) == 0 ? 2 : 1);
        rows.add(new RowKey(key, versions.get(versions.size() - back)));
      }
    }
    return new RetentionCommand.Remove(
        rows,
        model.multiMaster().conflicts().keySet().stream()
            .filter(id -> random.nextInt(4) == 0)
            .toList());
  }

  private OutboxCommand.Pause pause() {
    Origin peer = random.nextInt(8) == 0 ? new Origin(9) : ORIGINS.get(random.nextInt(2));
    return new OutboxCommand.Pause(peer, random.nextBoolean());
  }

  private OutboxCommand.PeerAcked acked() {
    Origin peer = random.nextInt(8) == 0 ? new Origin(9) : ORIGINS.get(random.nextInt(2));
    return new OutboxCommand.PeerAcked(peer, random.nextLong(model.metadata().outbox().last() + 3));
  }

  private RowCommand.Write write() {
    Set<StoredKey> keys = new LinkedHashSet<>();
    int first = random.nextInt(ROWS);
    int count = 1 + random.nextInt(3);
    for (int i = 0; i < count; i++) {
      keys.add(key((first + i) % ROWS));
    }
    return new RowCommand.Write(Optional.empty(), keys.stream().map(this::mutation).toList());
  }

  /** A random row of a random table. Multi-master tables have few rows, so that writes conflict. */
  private StoredKey key(int id) {
    return switch (random.nextInt(5)) {
      case 0, 1 -> Entries.key(LWW_TABLE, id % SHARED_ROWS);
      case 2 -> Entries.key(VECTOR_TABLE, id % SHARED_ROWS);
      default -> Entries.key(id);
    };
  }

  private Mutation mutation(StoredKey key) {
    Optional<ActiveRule> rule = model.rule(key.tableId());
    int stale = random.nextInt(25) == 0 ? 1 : 0;
    return new Mutation(
        key,
        random.nextInt(4) == 0 ? Optional.empty() : Optional.of(document()),
        condition(key),
        new Mutation.RoutedBy(
            rule.map(ActiveRule::ruleVersion).orElse(1) - stale,
            rule.map(ActiveRule::homeEpoch).orElse(1),
            Math.max(0, rule.map(ActiveRule::relocatedAt).orElse(0) - stale)),
        new RowVersion.WrittenBy(1, 1),
        context(key));
  }

  private Optional<CausalContext> context(StoredKey key) {
    Optional<SiblingSet> row = model.multiMaster().row(key);
    return switch (random.nextInt(6)) {
      case 0 -> Optional.of(CausalContext.EMPTY);
      case 1 -> Optional.of(anyContext(key, model.metadata().time().last().plus(1)));
      case 2 -> row.map(SiblingSet::context);
      default -> Optional.empty();
    };
  }

  /** A context with versions that are or were in the row, mostly below a limit. */
  private CausalContext anyContext(StoredKey key, HlcTimestamp limit) {
    List<Stamp> stamps = new ArrayList<>();
    model.multiMaster().row(key).ifPresent(row -> stamps.addAll(row.versions().keySet()));
    model.multiMaster().conflicts().keySet().stream()
        .filter(id -> id.key().equals(key))
        .forEach(id -> stamps.add(id.loser()));
    CausalContext context = CausalContext.EMPTY;
    for (Stamp stamp : stamps) {
      boolean inTime = limit.isAfter(stamp.at()) || random.nextInt(10) == 0;
      if (inTime && random.nextBoolean()) {
        context = context.with(stamp);
      }
    }
    return context;
  }

  private Condition condition(StoredKey key) {
    List<Version> versions = model.versionsOf(key);
    int kind = random.nextInt(8);
    if (kind == 0) {
      return Condition.Absent.ABSENT;
    }
    return kind > 2 || versions.isEmpty()
        ? Condition.None.NONE
        : new Condition.IsVersion(
            versions.get(kind == 1 ? versions.size() - 1 : random.nextInt(versions.size())));
  }

  /** A batch that overlaps the cursor, begins at it or leaves a gap, and omits some changes. */
  private ChangeBatch batch() {
    OriginPartition origin =
        new OriginPartition(
            ORIGINS.get(random.nextInt(10) == 0 ? 2 : random.nextInt(2)), random.nextInt(2));
    PartitionMetadata metadata = model.metadata();
    long cursor = metadata.parts().cursors().getOrDefault(origin, Cursor.NONE).sequence();
    long from = Math.max(0, cursor + random.nextInt(-3, 2));
    long to = from + random.nextInt(5);
    List<Change> present = new ArrayList<>();
    for (long sequence = from + 1; sequence <= to; sequence++) {
      if (random.nextInt(6) > 0) {
        present.add(sometimesDamaged(remoteChange(origin, sequence)));
      }
    }
    long missing = to - from - present.size();
    long heldBack = missing == 0 ? 0 : random.nextLong(missing + 1);
    return new ChangeBatch(
        new ChangeBatch.Source(origin, 1, 2),
        new ChangeBatch.Interval(from, to, heldBack, missing - heldBack),
        false,
        around(metadata.time().last()),
        random.nextLong(from + 1),
        present,
        Freeze.NONE);
  }

  private Change remoteChange(OriginPartition origin, long sequence) {
    List<Change> changes = remoteChanges.computeIfAbsent(origin, none -> new ArrayList<>());
    while (changes.size() < sequence) {
      changes.add(change(origin.origin(), changes.size() + 1L));
    }
    return changes.get((int) sequence - 1);
  }

  private Change change(Origin origin, long sequence) {
    StoredKey key = random.nextInt(40) == 0 ? inOtherTable() : key(random.nextInt(ROWS));
    boolean shared = key.tableId() == LWW_TABLE || key.tableId() == VECTOR_TABLE;
    if (shared && !reportedConflicts.isEmpty() && random.nextInt(8) == 0) {
      return withdrawal(origin, sequence);
    } else if (shared && random.nextInt(6) == 0) {
      return conflict(origin, sequence, key);
    }
    HlcTimestamp at = unusedBy(origin);
    boolean deleted = random.nextInt(4) == 0;
    RowVersion row =
        new RowVersion(
            new Version(shared ? 0 : 1, new Stamp(at, origin)),
            deleted,
            new RowVersion.WrittenBy(1, 1),
            RowVersion.CauseOf.WRITE,
            shared ? anyContext(key, at) : CausalContext.EMPTY,
            deleted ? Bytes.EMPTY : document());
    return key.tableId() == VECTOR_TABLE && row.context().precedes(row.version().stamp())
        ? new Change(sequence, key, SiblingCodec.encode(key, withSiblings(key, row)))
        : new Change(sequence, key, RecordCodec.encode(key, row));
  }

  /** The version, together with the local versions that its writer had not seen. */
  private SiblingSet withSiblings(StoredKey key, RowVersion row) {
    List<RowVersion> siblings = new ArrayList<>(List.of(row));
    model
        .multiMaster()
        .row(key)
        .ifPresent(siblingSet ->
            siblingSet.versions().values().stream()
                .filter(version -> version.version().compareTo(row.version()) < 0)
                .filter(version -> !row.context().covers(version.version().stamp()))
                .forEach(siblings::add));
    return SiblingSet.of(siblings);
  }

  private Change conflict(Origin origin, long sequence, StoredKey key) {
    Stamp loser = new Stamp(unusedBy(origin), origin);
    ConflictRecord conflict =
        new ConflictRecord(
            key,
            new RowVersion(
                new Version(0, loser),
                false,
                new RowVersion.WrittenBy(1, 1),
                RowVersion.CauseOf.WRITE,
                CausalContext.EMPTY,
                document()),
            new Version(0, new Stamp(loser.at().next(), LOCAL)),
            ConflictPolicy.LWW,
            1,
            ConflictRecord.State.RECORDED,
            Optional.empty());
    reportedConflicts.add(conflict);
    return Change.conflict(sequence, conflict);
  }

  /** Withdraws a conflict, mostly one that the same origin reported. */
  private Change withdrawal(Origin origin, long sequence) {
    List<ConflictRecord> conflictRecords =
        reportedConflicts.stream()
            .filter(conflictRecord ->
                conflictRecord.id().origin().equals(origin) || random.nextInt(30) == 0)
            .toList();
    return conflictRecords.isEmpty()
        ? conflict(origin, sequence, Entries.key(LWW_TABLE, 0))
        : Change.withdrawn(
            sequence, conflictRecords.get(random.nextInt(conflictRecords.size())).id());
  }

  /** An unused timestamp: a stamp identifies a version, so no origin uses one twice. */
  private HlcTimestamp unusedBy(Origin origin) {
    HlcTimestamp at = around(model.metadata().time().last());
    while (!used.add(new Stamp(at, origin))) {
      at = at.next();
    }
    return at;
  }

  private Change sometimesDamaged(Change change) {
    if (random.nextInt(60) > 0) {
      return change;
    }
    byte[] record = change.record().toArray();
    record[random.nextInt(record.length)] ^= 4;
    return new Change(change.sequence(), change.kind(), change.key(), Bytes.wrap(record));
  }

  private HlcTimestamp around(HlcTimestamp time) {
    return new HlcTimestamp(Math.max(0, time.packed() + random.nextInt(-20, 6)));
  }

  private Bytes document() {
    return Entries.document(random.nextInt(1 << 16));
  }
}
