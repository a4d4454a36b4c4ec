package dev.isochrone.zone.store;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.replication.OutboxWatermark;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.OutboxRecord;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.RowCountKey;
import dev.isochrone.zone.store.record.SplitProgress;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/** Creates rows, changes and partition metadata for tests. */
public final class Samples {
  public static final Origin ORIGIN = new Origin(7);

  private Samples() {}

  public static RandomGenerator random(long seed) {
    return RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }

  /** A key in one of two tables and one of several slots. */
  public static StoredKey key(int n) {
    Bytes tuple = Bytes.wrap(new byte[] {0x02, (byte) ('a' + n % 26), (byte) n, 0, 1});
    return StoredKey.row(1 + n % 2, new Slot(n % 3), tuple);
  }

  public static Version version(long n) {
    return new Version(1, new Stamp(new HlcTimestamp(n), ORIGIN));
  }

  /** A valid record with a payload of the given size. */
  public static StoredRow row(StoredKey key, Version version, int payloadBytes) {
    return row(key, version, Bytes.wrap(new byte[payloadBytes]));
  }

  public static StoredRow row(StoredKey key, Version version, Bytes payload) {
    RowVersion row =
        new RowVersion(
            version,
            false,
            new RowVersion.WrittenBy(1, 0),
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            payload);
    return new StoredRow(version, RecordCodec.encode(key, row));
  }

  public static OutboxRecord change(long sequence, StoredKey key, StoredRow row, boolean last) {
    return new OutboxRecord(
        new Change(sequence, key, row.record()),
        row.version().stamp().at(),
        row.version().stamp().at(),
        last,
        /* isCopy= */ false);
  }

  public static PartitionMetadata metadata(long index, long last, long trimmed) {
    return new PartitionMetadata(
        new LogPosition(1, index),
        Optional.empty(),
        PartitionMetadata.Time.NONE,
        new PartitionMetadata.OutboxMarks(last, trimmed),
        Lineage.INTACT,
        new Digest(index, index),
        0,
        PartitionMetadata.Parts.EMPTY);
  }

  /** The metadata of a store that has only rows and records. */
  public static PartitionMetadata metadata(
      long index, Digest digest, SortedMap<RowCountKey, Long> counts) {
    return new PartitionMetadata(
        new LogPosition(1, index),
        Optional.empty(),
        PartitionMetadata.Time.NONE,
        PartitionMetadata.OutboxMarks.EMPTY,
        Lineage.INTACT,
        digest,
        0,
        new PartitionMetadata.Parts(
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            counts,
            Departures.NONE,
            ForgottenDeletions.NONE,
            Freeze.NONE,
            SplitProgress.NONE));
  }

  /** Random metadata at a position, with the given ends of the outbox. */
  public static PartitionMetadata metadata(
      RandomGenerator random, LogPosition applied, PartitionMetadata.OutboxMarks outbox) {
    HlcTimestamp last = hlc(random);
    return new PartitionMetadata(
        applied,
        random.nextInt(4) == 0 ? Optional.empty() : Optional.of(identity(random)),
        new PartitionMetadata.Time(
            last, hlc(random), new OutboxWatermark(outbox.last(), hlc(random))),
        outbox,
        Lineage.INTACT,
        new Digest(random.nextLong(), random.nextLong()),
        0,
        parts(random));
  }

  private static PartitionIdentity identity(RandomGenerator random) {
    List<SlotRange> slots =
        random.nextBoolean()
            ? List.of(SlotRange.ALL)
            : List.of(new SlotRange(0, 5), new SlotRange(9, 16_383));
    return new PartitionIdentity(
        new OriginPartition(origin(random), random.nextInt(9)), random.nextLong(99), slots);
  }

  private static PeerProgress.Copy copy(RandomGenerator random) {
    long begin = random.nextLong(99);
    long end = random.nextBoolean() ? PeerProgress.Copy.OPEN : begin + random.nextLong(99);
    return new PeerProgress.Copy(begin, end, Bytes.wrap(new byte[random.nextInt(9)]), 7);
  }

  private static PartitionMetadata.Parts parts(RandomGenerator random) {
    SortedMap<OriginPartition, Cursor> cursors = new TreeMap<>();
    SortedMap<Origin, PeerProgress> peers = new TreeMap<>();
    SortedMap<Integer, ActiveRule> rules = new TreeMap<>();
    SortedMap<RowCountKey, Long> counts = new TreeMap<>();
    for (int i = random.nextInt(5); i > 0; i--) {
      cursors.put(
          new OriginPartition(origin(random), random.nextInt(3)),
          new Cursor(
              random.nextLong(1L << 62),
              hlc(random),
              random.nextLong(99),
              random.nextInt(9),
              random.nextLong(1L << 62),
              Cursor.Freezes.NONE,
              HlcTimestamp.MAX));
      peers.put(
          origin(random),
          new PeerProgress(
              oneOf(PeerProgress.State.values(), random),
              i,
              random.nextBoolean(),
              random.nextBoolean() ? Optional.empty() : Optional.of(copy(random))));
      int table = 1 + random.nextInt(4);
      TableLocality locality = oneOf(TableLocality.values(), random);
      rules.put(
          table,
          new ActiveRule(
              table,
              random.nextInt(Integer.MAX_VALUE),
              random.nextInt(5),
              locality,
              oneOf(Partitioning.values(), random),
              random.nextInt(3),
              locality.isHomed()
                  ? Optional.empty()
                  : Optional.of(oneOf(ConflictPolicy.values(), random))));
      counts.put(new RowCountKey(table, origin(random)), random.nextLong(1L << 62));
    }
    return new PartitionMetadata.Parts(
        cursors,
        peers,
        rules,
        counts,
        departures(random),
        forgotten(random),
        Freeze.NONE,
        SplitProgress.NONE);
  }

  private static ForgottenDeletions forgotten(RandomGenerator random) {
    CausalContext context = CausalContext.EMPTY;
    for (int i = random.nextInt(3); i > 0; i--) {
      context = context.with(new Stamp(hlc(random), origin(random)));
    }
    return new ForgottenDeletions(context);
  }

  private static Departures departures(RandomGenerator random) {
    Departures departures = Departures.NONE;
    for (int i = random.nextInt(3); i > 0; i--) {
      departures =
          departures.with(
              new Departure(
                  new Region("gone-" + i),
                  origin(random),
                  oneOf(Departure.Stage.values(), random),
                  HlcTimestamp.of(random.nextLong(99), 0)));
    }
    return random.nextBoolean() ? departures.keepingUndecided() : departures;
  }

  private static <T> T oneOf(T[] values, RandomGenerator random) {
    return values[random.nextInt(values.length)];
  }

  private static Origin origin(RandomGenerator random) {
    return new Origin(random.nextInt(5) == 0 ? Integer.MAX_VALUE : 1 + random.nextInt(3));
  }

  private static HlcTimestamp hlc(RandomGenerator random) {
    return new HlcTimestamp(random.nextInt(5) == 0 ? Long.MAX_VALUE : random.nextLong(1L << 40));
  }

  /** The rule of a table that every region writes to. */
  public static ActiveRule multiMaster(
      int tableId, int ruleVersion, int policyVersion, ConflictPolicy policy) {
    return new ActiveRule(
        tableId,
        ruleVersion,
        /* homeEpoch= */ 0,
        TableLocality.MULTI_MASTER,
        Partitioning.HASH,
        policyVersion,
        Optional.of(policy));
  }

  /** A batch that writes one value. */
  public static KvBatch put(ColumnFamily family, Bytes key, Bytes value) {
    return KvBatch.of(List.of(new KvChange.Put(family, key, value)));
  }
}
