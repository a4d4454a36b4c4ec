package dev.isochrone.zone.partition;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.StoredConflict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Simulates several regions with one partition each. The test delivers their outboxes in any order
 * and with any delay, while clients write the same few rows of multi-master tables in all regions,
 * with or without a causal context. The harness records as plain sets which versions each writer
 * had seen.
 */
public final class MultiMasterHarness implements AutoCloseable {
  public static final int LWW = 11;
  public static final int VECTOR = 12;
  static final int ROWS = 2;

  private static final int SLICE_BYTES = 400;

  /** A client's read: the causal context, and the versions that it stands for. */
  private record Read(StoredKey key, CausalContext context, Set<Stamp> seen) {}

  /** An acknowledged write, and all versions that its writer had seen, directly or indirectly. */
  record Acknowledged(StoredKey key, Stamp stamp, Set<Stamp> seen) {}

  private final RandomGenerator random;
  public final List<Member> regions = new ArrayList<>();
  final Map<Stamp, Acknowledged> acknowledged = new HashMap<>();
  private final List<Read> reads = new ArrayList<>();

  public MultiMasterHarness(RandomGenerator random, int regions) {
    this.random = random;
    for (int i = 0; i < regions; i++) {
      this.regions.add(new Member(i + 1, regions, 1_000L * (regions - i)));
    }
  }

  public void step() {
    Member region = regions.get(random.nextInt(regions.size()));
    switch (random.nextInt(12)) {
      case 0, 1 -> read(region);
      case 2, 3, 4 -> write(region, anyKey(), Optional.empty());
      case 5, 6 -> {
        if (!reads.isEmpty()) {
          Read read = reads.get(random.nextInt(reads.size()));
          write(region, read.key(), Optional.of(read));
        }
      }
      case 7 -> {
        StoredKey key = anyKey();
        write(region, key, Optional.of(new Read(key, CausalContext.EMPTY, Set.of())));
      }
      case 8 -> region.disrupt();
      default -> deliver(regions.get(random.nextInt(regions.size())), region);
    }
  }

  /** Delivers all changes until every region has them. */
  public void deliverAll() {
    boolean moved = true;
    while (moved) {
      moved = false;
      for (Member from : regions) {
        for (Member to : regions) {
          moved |= deliver(from, to);
        }
      }
    }
  }

  private StoredKey anyKey() {
    return Entries.key(random.nextInt(3) == 0 ? VECTOR : LWW, random.nextInt(ROWS));
  }

  public static List<StoredKey> keys() {
    return IntStream.range(0, ROWS)
        .boxed()
        .flatMap(id -> Stream.of(Entries.key(LWW, id), Entries.key(VECTOR, id)))
        .toList();
  }

  private void read(Member region) {
    StoredKey key = anyKey();
    region.row(key).ifPresent(row -> reads.add(new Read(key, row.context(), seenBy(row))));
  }

  private Set<Stamp> seenBy(SiblingSet row) {
    Set<Stamp> all = new HashSet<>(row.versions().keySet());
    for (Stamp stamp : row.versions().keySet()) {
      all.addAll(Objects.requireNonNull(acknowledged.get(stamp)).seen());
    }
    return all;
  }

  /** Reads the row and deletes it. */
  public void delete(Member region, StoredKey key) {
    write(
        region,
        key,
        region.row(key).map(row -> new Read(key, row.context(), seenBy(row))),
        Optional.empty());
  }

  /** Writes the row with a context that covers nothing. */
  public void putUnread(Member region, StoredKey key) {
    write(
        region,
        key,
        Optional.of(new Read(key, CausalContext.EMPTY, Set.of())),
        Optional.of(Entries.document(2)));
  }

  /** Writes the row without a context. */
  public void put(Member region, StoredKey key) {
    write(region, key, Optional.empty(), Optional.of(Entries.document(1)));
  }

  private void write(Member region, StoredKey key, Optional<Read> read) {
    write(
        region,
        key,
        read,
        random.nextInt(5) == 0
            ? Optional.empty()
            : Optional.of(Entries.document(random.nextInt(1 << 16))));
  }

  private void write(Member region, StoredKey key, Optional<Read> read, Optional<Bytes> document) {
    Set<Stamp> seenHere = region.row(key).map(this::seenBy).orElse(Set.of());
    Mutation mutation =
        new Mutation(
            key,
            document,
            Condition.None.NONE,
            new Mutation.RoutedBy(1, 0, 0),
            new RowVersion.WrittenBy(1, 1),
            read.map(Read::context));
    ApplyResult result =
        region.apply(new RowCommand.Write(Optional.empty(), List.of(mutation)), HlcTimestamp.MIN);
    if (result instanceof ApplyResult.Written written) {
      Stamp stamp = written.version().stamp();
      acknowledged.put(stamp, new Acknowledged(key, stamp, read.map(Read::seen).orElse(seenHere)));
    }
  }

  /** Lets a region believe that it has received another one's changes. */
  public void lose(Member from, Member to) {
    long cursor = to.cursor(from);
    long last = from.state.metadata().outbox().last();
    HlcTimestamp closed = from.state.metadata().time().closed();
    to.apply(
        new RowCommand.Remote(
            new ChangeBatch(
                new ChangeBatch.Source(from.self(), 1, 1),
                new ChangeBatch.Interval(cursor, last, last - cursor, 0),
                false,
                closed,
                0,
                List.of(),
                Freeze.NONE),
            LateChanges.NONE,
            0),
        closed);
  }

  boolean deliver(Member from, Member to) {
    if (from == to) {
      return false;
    }
    long cursor = to.cursor(from);
    OutboxSlice slice =
        from.store
            .outbox()
            .slice(cursor, random.nextInt(2) == 0 ? 1 : SLICE_BYTES, /* withCopies= */ false);
    if (slice.to() == cursor) {
      return false;
    }
    ChangeBatch batch =
        new ChangeBatch(
            new ChangeBatch.Source(from.self(), 1, 1),
            ChangeBatch.Interval.complete(slice.from(), slice.to()),
            slice.endsInsideEntry(),
            slice.closed(),
            0,
            slice.changes(),
            Freeze.NONE);
    ApplyResult result =
        to.apply(new RowCommand.Remote(batch, LateChanges.NONE, 0), latest(slice.changes()));
    if (!(result instanceof ApplyResult.Received received)
        || received.cursor().sequence() != slice.to()) {
      throw new AssertionError("delivering " + slice + " gave " + result);
    }
    if (random.nextBoolean()) {
      from.apply(new OutboxCommand.PeerAcked(to.self().origin(), slice.to()), HlcTimestamp.MIN);
    }
    return true;
  }

  private static HlcTimestamp latest(List<Change> changes) {
    HlcTimestamp latest = HlcTimestamp.MIN;
    for (Change change : changes) {
      try {
        latest = latest.max(change.subject().latest());
      } catch (FormatException e) {
        throw new AssertionError(e);
      }
    }
    return latest;
  }

  @Override
  public void close() {
    regions.forEach(region -> region.store.close());
  }

  /** One region's partition: its log, store and state. */
  public final class Member {
    private final PartitionIdentity identity;
    private final List<LogEntry> log = new ArrayList<>();
    private MemoryEngine disk = new MemoryEngine();
    private PartitionStore store = open(disk);
    private PartitionState state = new PartitionState(store);
    private long wallMillis;

    Member(int number, int regions, long wallMillis) {
      this.identity =
          new PartitionIdentity(
              new OriginPartition(new Origin(number), 0), 1, List.of(SlotRange.ALL));
      this.wallMillis = wallMillis;
      List<Origin> peers =
          IntStream.rangeClosed(1, regions)
              .filter(peer -> peer != number)
              .mapToObj(Origin::new)
              .toList();
      apply(new PreambleCommand.Init(identity, peers), HlcTimestamp.MIN);
      apply(rule(LWW, ConflictPolicy.LWW), HlcTimestamp.MIN);
      apply(rule(VECTOR, ConflictPolicy.VECTOR), HlcTimestamp.MIN);
    }

    private static PreambleCommand.Rule rule(int table, ConflictPolicy policy) {
      return new PreambleCommand.Rule(Samples.multiMaster(table, 1, 1, policy));
    }

    public OriginPartition self() {
      return identity.self();
    }

    /**
     * Assigns a timestamp like a leader: above its log, above the command's timestamps, and not
     * below its clock.
     */
    public ApplyResult apply(Command command, HlcTimestamp above) {
      wallMillis += random.nextInt(3);
      HlcTimestamp at =
          state.metadata().time().last().max(above).next().max(HlcTimestamp.of(wallMillis, 0));
      log.add(new LogEntry(at, at, List.of(command)));
      return replay().get(0);
    }

    private List<ApplyResult> replay() {
      List<ApplyResult> last = List.of();
      for (int i = (int) state.metadata().applied().index() + 1; i < log.size(); i++) {
        last = state.apply(new LogPosition(1, i), log.get(i));
      }
      return last;
    }

    /** Removes the row if it is deleted. */
    public void forget(StoredKey key) {
      row(key)
          .ifPresent(row ->
              apply(
                  new RetentionCommand.Remove(
                      List.of(new RowKey(key, row.newest().version())), List.of()),
                  HlcTimestamp.MIN));
    }

    /** Flushes the store, or crashes it and replays the log. */
    void disrupt() {
      if (random.nextBoolean()) {
        store.flush().join();
      } else {
        crash();
      }
    }

    void crash() {
      store.abandon();
      disk = disk.reopened();
      store = open(disk);
      state = new PartitionState(store);
      replay();
    }

    long cursor(Member from) {
      return state.metadata().parts().cursors().getOrDefault(from.self(), Cursor.NONE).sequence();
    }

    /** Whether all outbox changes are announced. Local changes are announced immediately. */
    boolean hasAnnouncedAll() {
      return state.metadata().time().announced().sequence() == state.metadata().outbox().last();
    }

    public Optional<SiblingSet> row(StoredKey key) {
      return store
          .newest(key)
          .map(row -> {
            try {
              return SiblingCodec.decode(key, row.record());
            } catch (FormatException e) {
              throw new AssertionError(e);
            }
          });
    }

    public PartitionStore store() {
      return store;
    }

    /** All conflict records. */
    public Map<Stamp, ConflictRecord> conflicts() {
      Map<Stamp, ConflictRecord> records = new TreeMap<>();
      for (int table : new int[] {LWW, VECTOR}) {
        for (StoredConflict storedConflict :
            store.conflicts().list(table, Optional.empty(), 10_000)) {
          try {
            records.put(
                storedConflict.id().loser(),
                ConflictCodec.decode(storedConflict.id().key(), storedConflict.record()));
          } catch (FormatException e) {
            throw new AssertionError(e);
          }
        }
      }
      return records;
    }

    private static PartitionStore open(MemoryEngine disk) {
      return PartitionStore.open(
          disk,
          new StoreConfig(1L << 20, 2L << 20, Duration.ofSeconds(5), 64L << 20, 256L << 20),
          () -> 0,
          RecoveryPoints.NONE,
          "world",
          failure -> {
            throw new AssertionError(failure);
          });
    }
  }
}
