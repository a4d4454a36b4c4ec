package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.MergedPartitions;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.kv.StoreException;
import java.util.List;
import java.util.Optional;

/**
 * Encodes what splits and merges put into stores and logs. In both, one partition, the
 * <b>giver</b>, hands slots to another, the <b>taker</b>. A {@code SplitProgress} is a partition's
 * record of that work, and a {@code SlotTransfer} has the taker's identity and the giver's
 * metadata.
 *
 * <p>An encoded progress begins with the number of the region's partition ids, whose two highest
 * bits are flags. A transfer has no flag: it is present if any bytes are left at the end.
 */
public final class SplitProgressCodec {
  /** Says that a list of the partitions that have merged into this one follows. */
  private static final int HAS_MERGED = 1 << 31;

  /**
   * Says that the transfer has given the child its parent's files instead of a copy of the rows.
   */
  private static final int IS_FORKED = 1 << 30;

  private SplitProgressCodec() {}

  static Bytes encode(SplitProgress split) {
    boolean hasMerged = !split.merged().isEmpty();
    boolean isForked = split.transfer().filter(SplitProgress.SlotTransfer::isForked).isPresent();
    ByteWriter out =
        new ByteWriter()
            .u32(split.partitions() | (hasMerged ? HAS_MERGED : 0) | (isForked ? IS_FORKED : 0));
    out.hlc(split.since()).bytes(split.adopted());
    if (hasMerged) {
      split.merged().write(out);
    }
    split.transfer().ifPresent(transfer -> write(out, transfer));
    return out.toBytes();
  }

  static SplitProgress read(ByteReader in) throws FormatException {
    int word = in.u32();
    HlcTimestamp since = in.hlc();
    Bytes adopted = in.bytes();
    MergedPartitions merged =
        (word & HAS_MERGED) == 0 ? MergedPartitions.NONE : MergedPartitions.read(in);
    Optional<SplitProgress.SlotTransfer> transfer =
        in.remaining() == 0 ? Optional.empty() : Optional.of(transfer(in));
    SplitProgress split =
        new SplitProgress(word & ~(HAS_MERGED | IS_FORKED), since, transfer, adopted, merged);
    return (word & IS_FORKED) == 0 ? split : split.forked();
  }

  /**
   * Writes the taker's identity, and then the giver's metadata as the entries that a store would
   * have of it. {@code transfer} decodes those by loading them into a store in memory.
   */
  public static ByteWriter write(ByteWriter out, SplitProgress.SlotTransfer transfer) {
    List<KvChange.Put> entries =
        KvBatch.of(PartitionMetadataCodec.changes(PartitionMetadata.EMPTY, transfer.giver()))
            .changes()
            .stream()
            .filter(KvChange.Put.class::isInstance)
            .map(KvChange.Put.class::cast)
            .toList();
    return write(write(out, transfer.taker()), entries);
  }

  public static SplitProgress.SlotTransfer transfer(ByteReader in) throws FormatException {
    PartitionIdentity taker = identity(in);
    try (MemoryEngine engine = new MemoryEngine()) {
      engine.write(KvBatch.of(entries(in)));
      try (KvSnapshot snapshot = engine.snapshot()) {
        return new SplitProgress.SlotTransfer(taker, PartitionMetadataCodec.read(snapshot));
      }
    } catch (StoreException | IllegalArgumentException e) {
      throw FormatException.malformed("metadata of the giver: " + e.getMessage());
    }
  }

  public static ByteWriter write(ByteWriter out, List<KvChange.Put> entries) {
    out.varint(entries.size());
    entries.forEach(put -> out.u8(put.family().number()).bytes(put.key()).bytes(put.value()));
    return out;
  }

  public static List<KvChange.Put> entries(ByteReader in) throws FormatException {
    return in.list(3, SplitProgressCodec::entry);
  }

  private static KvChange.Put entry(ByteReader in) throws FormatException {
    ColumnFamily family =
        ColumnFamily.numbered(in.u8())
            .orElseThrow(() -> FormatException.malformed("an entry of an unknown store"));
    return new KvChange.Put(family, in.bytes(), in.bytes());
  }

  public static ByteWriter write(ByteWriter out, PartitionIdentity identity) {
    PartitionMetadataCodec.identity(out, Optional.of(identity));
    return out;
  }

  public static PartitionIdentity identity(ByteReader in) throws FormatException {
    return PartitionMetadataCodec.identity(in)
        .orElseThrow(() -> FormatException.malformed("a partition without an origin"));
  }
}
