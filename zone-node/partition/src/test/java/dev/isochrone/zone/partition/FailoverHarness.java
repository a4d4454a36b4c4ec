package dev.isochrone.zone.partition;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.OutboxSlice;
import dev.isochrone.zone.partition.homes.Corrections;
import dev.isochrone.zone.partition.homes.LateChangeFinder;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.homes.OwnershipCommand;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.outbox.RowStep;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.replica.RecordReader;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.partition.state.LogEntryCodec;
import dev.isochrone.zone.partition.state.LogEntryCodecTest;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Three regions with one partition each, whose logs and links the test drives. {@link #old} is the
 * first home of all rows.
 */
public final class FailoverHarness implements AutoCloseable {
  public static final Region OLD = TwoRegions.ASIA;
  public static final Region HEIR = TwoRegions.EU;
  public static final Region THIRD = new Region("us-east");
  public static final TableSpec TABLE = TwoRegions.cities();

  public static final Directory BEFORE = directory(HomeOverrides.NONE);
  public static final Directory FAILED_OVER = moved(HEIR, 3, Map.of(OLD, 3), Map.of(OLD, 3));
  static final Directory FAILED_OVER_TWICE =
      moved(THIRD, 4, Map.of(OLD, 3, HEIR, 4), Map.of(OLD, 3, HEIR, 4));

  // The old home's clock is ahead, so only epochs let the heir's versions win.
  public final Member old = new Member(OLD, 9_000);
  public final Member heir = new Member(HEIR, 1_000);
  public final Member third = new Member(THIRD, 5_000);
  public final List<Member> all = List.of(old, heir, third);

  /** The directory in which all rows got this home at this version. */
  public static Directory moved(
      Region home, int version, Map<Region, Integer> former, Map<Region, Integer> failovers) {
    Bytes secret = Bytes.wrap(new byte[HomeOverrides.SECRET_BYTES_MIN]);
    Bytes token = new HomeOverrides(secret, new TreeMap<>()).tokenOfRuleHome(TABLE, OLD);
    HomeOverrides.MovedHome to = new HomeOverrides.MovedHome(home, version, new TreeMap<>(former));
    return directory(
        new HomeOverrides(
            secret,
            new TreeMap<>(Map.of(TABLE.id(), new TreeMap<>(Map.of(token, to)))),
            new HomeVersions(version, new TreeMap<>(failovers))));
  }

  /** The directory with these versions, in which no rows have moved. */
  public static Directory at(HomeVersions versions) {
    Bytes secret = Bytes.wrap(new byte[HomeOverrides.SECRET_BYTES_MIN]);
    return directory(new HomeOverrides(secret, new TreeMap<>(), versions));
  }

  /** The directory {@link #BEFORE}, after a restore. */
  public static Directory restored() {
    return at(new HomeVersions(HomeVersions.SKIPPED_BY_RESTORE, new TreeMap<>()));
  }

  private static Directory directory(HomeOverrides overrides) {
    Directory two = TwoRegions.directory(TABLE);
    NodeId id = new NodeId("us-east-a");
    Endpoint at = TwoRegions.endpoint(id, 7_430);
    NodeEntry node =
        new NodeEntry(id, new Zone("a"), at, TwoRegions.endpoint(id, 7_431), Optional.empty());
    Layout layout =
        new Layout(1, List.of(new PartitionEntry(0, List.of(SlotRange.ALL), List.of(id))));
    SortedMap<Region, RegionEntry> regions = new TreeMap<>(two.regions());
    regions.put(
        THIRD, new RegionEntry(THIRD, new Origin(3), layout, new TreeMap<>(Map.of(id, node))));
    return new Directory(1, two.cluster(), regions, two.tables(), two.domains(), overrides);
  }

  public static StoredKey key(int row) {
    return place(BEFORE, row).key();
  }

  static RowPlace place(Directory directory, int row) {
    return done(
        Placement.place(directory, TABLE, Key.of(new KeyPart.Text("IN"), new KeyPart.Int64(row))));
  }

  private static <T> T done(Outcome<T> outcome) {
    return outcome.fold(
        value -> value,
        refusal -> {
          throw new AssertionError(refusal);
        });
  }

  /** Lets all regions follow the directory, and delivers all changes. */
  public void converge(Directory directory) {
    all.forEach(member -> member.follow(directory));
    boolean hasMoved = true;
    while (hasMoved) {
      hasMoved = false;
      for (Member from : all) {
        for (Member to : all) {
          if (from != to && to.cursor(from) < from.metadata().outbox().last()) {
            ApplyResult result = to.receive(from);
            if (!(result instanceof ApplyResult.Received)) {
              throw new AssertionError(result);
            }
            hasMoved = true;
          }
        }
      }
    }
  }

  @Override
  public void close() {
    all.forEach(member -> member.store.close());
  }

  /** One region's partition. */
  public static final class Member {
    final Region region;
    final Origin origin;
    final PartitionStore store =
        PartitionStore.open(
            new MemoryEngine(),
            new StoreConfig(64L << 20, 128L << 20, Duration.ofSeconds(5), 64L << 20, 256L << 20),
            () -> 0,
            RecoveryPoints.NONE,
            "failover",
            failure -> {
              throw new AssertionError(failure);
            });

    /** That of the present leader. */
    public Directory directory = BEFORE;

    private final PartitionState state = new PartitionState(store);
    private long wallMillis;

    Member(Region region, long wallMillis) {
      this.region = region;
      this.origin = BEFORE.region(region).orElseThrow().origin();
      this.wallMillis = wallMillis;
      List<Origin> peers =
          BEFORE.regions().values().stream()
              .map(RegionEntry::origin)
              .filter(peer -> !peer.equals(origin))
              .toList();
      apply(
          new PreambleCommand.Init(
              new PartitionIdentity(self(), 1, List.of(SlotRange.ALL)), peers));
      apply(
          new PreambleCommand.Rule(
              new ActiveRule(
                  TABLE.id(),
                  1,
                  1,
                  TableLocality.REGIONAL_BY_ROW,
                  Partitioning.HASH,
                  1,
                  Optional.empty())));
    }

    public PartitionMetadata metadata() {
      return state.metadata();
    }

    private OriginPartition self() {
      return new OriginPartition(origin, 0);
    }

    /**
     * Applies an entry after it was encoded and decoded; returns the result of its last command.
     */
    public ApplyResult apply(Command... commands) {
      HlcTimestamp at = metadata().time().last().next().max(HlcTimestamp.of(++wallMillis, 0));
      HlcTimestamp end = at.plus(LogEntry.timestampCount(List.of(commands)) - 1);
      byte[] entry = LogEntryCodecTest.bytes(new LogEntry(at, end, List.of(commands)));
      try {
        LogPosition next = new LogPosition(1, metadata().applied().index() + 1);
        return state
            .apply(next, LogEntryCodec.decode(ByteBuffer.wrap(entry)))
            .get(commands.length - 1);
      } catch (FormatException e) {
        throw new AssertionError(e);
      }
    }

    /** Moves the clock past the other's, as a batch of a real link does. */
    public void observe(Member other) {
      wallMillis = Math.max(wallMillis, other.wallMillis);
    }

    /** Takes the directory, and freezes its version. */
    public void follow(Directory next) {
      directory = next;
      HomeVersions versions = next.overrides().versions();
      List<Origin> failed =
          versions.failovers().keySet().stream()
              .map(each -> next.region(each).orElseThrow().origin())
              .toList();
      apply(new OwnershipCommand.FreezeHomes(versions.current(), !failed.isEmpty(), 0, failed));
    }

    /** Whether a gateway lets this leader write the rows and read them strongly. */
    public boolean isServing() {
      Home home = place(directory, 0).home();
      return home.region().equals(region)
          && new Ownership(region, directory, metadata()).check(home).isEmpty();
    }

    Mutation.RoutedBy routedBy() {
      return new Mutation.RoutedBy(
          1, place(directory, 0).home().epoch(), directory.overrides().versions().current());
    }

    RowCommand.Write write(int row, Optional<Bytes> document, Condition condition) {
      RowVersion.WrittenBy by = new RowVersion.WrittenBy(1, 1);
      return Entries.write(
          new Mutation(key(row), document, condition, routedBy(), by, Optional.empty()));
    }

    public Version put(int row, Bytes document) {
      return ((ApplyResult.Written) apply(write(row, Optional.of(document), Condition.None.NONE)))
          .version();
    }

    long cursor(Member from) {
      return metadata().parts().cursors().getOrDefault(from.self(), Cursor.NONE).sequence();
    }

    /** The command for the sender's next changes, as this leader would propose it now. */
    public Outcome<RowCommand.Remote> classify(Member from, int bytesMax) {
      OutboxSlice slice = from.store.outbox().slice(cursor(from), bytesMax, /* withCopies= */ true);
      boolean isAll = slice.to() == from.metadata().outbox().last();
      ChangeBatch batch =
          new ChangeBatch(
              new ChangeBatch.Source(from.self(), 1, 1),
              ChangeBatch.Interval.complete(slice.from(), slice.to()),
              slice.endsInsideEntry(),
              isAll ? from.metadata().time().closed() : slice.closed(),
              0,
              slice.changes(),
              from.metadata().parts().freeze());
      return new LateChangeFinder(region, directory).classify(batch, metadata());
    }

    /** Takes all changes of the sender in one batch. */
    public ApplyResult receive(Member from) {
      return classify(from, 64 << 20).fold(this::apply, ApplyResult.Refused::new);
    }

    /** Corrects these copies of another region, as far as this leader may. */
    void correct(List<KeyedRow> copies) {
      new Corrections(OLD, new Ownership(region, directory, metadata()), store)
          .next(copies)
          .toOptional()
          .flatMap(command -> command)
          .ifPresent(this::apply);
    }

    List<KeyedRow> copies(int rows) {
      return step(rows).keys().stream()
          .flatMap(key -> store.newest(key).map(row -> new KeyedRow(key, row)).stream())
          .toList();
    }

    /** Appends these rows to the outbox as for a peer that gets a copy of all rows. */
    void copyTo(Member peer, int rows) {
      apply(new OutboxCommand.BeginCopy(peer.origin, progress(peer).copyBegin()));
      apply(new OutboxCommand.Copy(peer.origin, progress(peer).copyBegin(), step(rows)));
    }

    static RowStep step(int rows) {
      List<StoredKey> keys = IntStream.range(0, rows).mapToObj(FailoverHarness::key).toList();
      return new RowStep(Bytes.EMPTY, key(rows - 1).bytes(), /* isLast= */ true, keys);
    }

    private PeerProgress progress(Member peer) {
      return Objects.requireNonNull(metadata().parts().peers().get(peer.origin));
    }

    public Optional<RowVersion> row(int row) {
      return done(new RecordReader(store).row(key(row)));
    }

    /** What a client reads. */
    public Optional<Bytes> document(int row) {
      return row(row).filter(it -> !it.tombstone()).map(RowVersion::payload);
    }

    List<ConflictRecord> conflicts() {
      return done(new RecordReader(store).conflicts(TABLE.id(), Optional.empty(), 10_000));
    }

    public List<Version> losers() {
      return conflicts().stream().map(conflict -> conflict.loser().version()).toList();
    }
  }
}
