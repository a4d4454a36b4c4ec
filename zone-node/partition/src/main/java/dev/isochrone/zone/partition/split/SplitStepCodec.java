package dev.isochrone.zone.partition.split;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.zone.partition.CommandCodec;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.RecordKeyspace;
import dev.isochrone.zone.store.record.SplitProgressCodec;
import dev.isochrone.zone.store.record.StoredRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the body of the log command SPLIT, which is one {@link SplitStep} of a split or a merge
 * of partitions. The first byte is the kind of the step.
 *
 * <p>The partition that takes over slots copies their data in many steps. Each step names where the
 * previous one ended ({@code after}) and where it ends itself ({@code upTo}), so that steps apply
 * only in their order. These bounds are <b>positions</b> in the giving partition's store, or
 * <b>tokens</b> that identify steps of the kind SYNC. Both are opaque here. Their layout is:
 *
 * <pre>
 * position  empty, or u8 part and the next key. Parts: 0 rows, 1 conflicts, 2 outbox,
 *           3 requests, 4 locks, 5 the end; plus 32 after SYNC
 * token     u8 64, u64 term, u64 number of the step
 * </pre>
 */
final class SplitStepCodec {
  private static final int GIVE = 1;
  private static final int ADOPT = 2;
  private static final int BEGIN = 3;
  private static final int RELEASE = 4;
  private static final int ABSORB = 5;
  private static final int TAKE = 6;
  private static final int SYNC = 7;
  private static final int FORK = 8;

  private SplitStepCodec() {}

  static ByteWriter encode(SplitStep step) {
    ByteWriter out = new ByteWriter(256);
    return switch (step) {
      case SplitStep.Give give ->
          SplitProgressCodec.write(
              SplitProgressCodec.write(out.u8(GIVE), give.kept()), give.taker());
      case SplitStep.Sync sync -> {
        out.u8(SYNC).u32(sync.giver()).bytes(sync.after()).bytes(sync.upTo());
        yield SplitProgressCodec.write(
            out, sync.changes().stream().map(SplitStepCodec::toEntry).toList());
      }
      case SplitStep.Fork fork -> out.u8(FORK).u32(fork.child());
      case SplitStep.Adopt adopt -> write(out.u8(ADOPT), adopt);
      case SplitStep.Absorb absorb -> write(out.u8(ABSORB).u32(absorb.child()), absorb.part());
      case SplitStep.Take take -> {
        SplitProgressCodec.write(out.u8(TAKE).bytes(take.after()), take.transfer());
        out.varint(take.sessions().size());
        take.sessions().forEach(out::u64);
        yield out;
      }
      case SplitStep.Begin begin ->
          SplitProgressCodec.write(out.u8(BEGIN).bytes(begin.after()), begin.transfer());
      case SplitStep.Release release -> {
        out.u8(RELEASE).u32(release.child()).varint(release.rows().size());
        release.rows().forEach(key -> out.bytes(key.bytes()));
        writeRemovals(out, release.removals());
        yield out.u8(release.isLast() ? 1 : 0);
      }
      default -> throw new AssertionError(step);
    };
  }

  private static ByteWriter write(ByteWriter out, SplitStep.Adopt adopt) {
    return SplitProgressCodec.write(out.bytes(adopt.after()).bytes(adopt.upTo()), adopt.entries());
  }

  static SplitStep decode(ByteReader in) throws FormatException {
    int kind = in.u8();
    return switch (kind) {
      case GIVE ->
          new SplitStep.Give(SplitProgressCodec.identity(in), SplitProgressCodec.identity(in));
      case SYNC ->
          new SplitStep.Sync(
              in.nonNegativeInt("giver"),
              in.bytes(),
              in.bytes(),
              SplitProgressCodec.entries(in).stream().map(SplitStepCodec::toChange).toList());
      case FORK -> new SplitStep.Fork(in.nonNegativeInt("child"));
      case ADOPT -> adopt(in);
      case BEGIN -> new SplitStep.Begin(in.bytes(), SplitProgressCodec.transfer(in));
      case RELEASE -> release(in);
      case ABSORB -> new SplitStep.Absorb(in.nonNegativeInt("child"), adopt(in));
      case TAKE ->
          new SplitStep.Take(
              in.bytes(), SplitProgressCodec.transfer(in), in.list(Long.BYTES, ByteReader::u64));
      default ->
          throw new FormatException(
              FormatException.Problem.NEWER_FORMAT, "step of a split of kind " + kind);
    };
  }

  /** No stored value is empty, so an empty one stands for a deletion. */
  private static KvChange.Put toEntry(KvChange change) {
    return change instanceof KvChange.Put put
        ? put
        : new KvChange.Put(change.family(), change.key(), Bytes.EMPTY);
  }

  private static KvChange toChange(KvChange.Put entry) {
    return entry.value().isEmpty() ? new KvChange.Delete(entry.family(), entry.key()) : entry;
  }

  private static SplitStep.Adopt adopt(ByteReader in) throws FormatException {
    return new SplitStep.Adopt(in.bytes(), in.bytes(), SplitProgressCodec.entries(in));
  }

  private static SplitStep.Release release(ByteReader in) throws FormatException {
    int child = in.nonNegativeInt("child");
    List<StoredKey> rows = in.list(2, row -> StoredKey.decode(row.bytes()));
    return new SplitStep.Release(child, rows, removals(in), CommandCodec.flag("last", in.u8()));
  }

  /**
   * Writes a list of keys for each keyspace. Empty lists at the end are left out, except the first
   * list. So a new keyspace changes no step that has none of its records.
   */
  private static void writeRemovals(ByteWriter out, List<StoredRecord> removals) {
    int last =
        removals.stream()
            .mapToInt(removal -> Keyspaces.OF_RECORDS.indexOf(removal.keyspace()))
            .max()
            .orElse(0);
    for (RecordKeyspace keyspace : Keyspaces.OF_RECORDS.subList(0, last + 1)) {
      List<StoredRecord> own =
          removals.stream().filter(removal -> removal.keyspace().equals(keyspace)).toList();
      out.varint(own.size());
      own.forEach(removal -> out.bytes(removal.key()));
    }
  }

  private static List<StoredRecord> removals(ByteReader in) throws FormatException {
    List<StoredRecord> removals = new ArrayList<>();
    for (RecordKeyspace keyspace : Keyspaces.OF_RECORDS) {
      for (int left = in.count(2); left > 0; left--) {
        Bytes key = in.bytes();
        var _ = keyspace.rowOf(key); // Validates the key.
        removals.add(StoredRecord.removed(keyspace, key));
      }
      if (in.remaining() <= 1) { // Only the flag follows.
        break;
      }
    }
    return removals;
  }
}
