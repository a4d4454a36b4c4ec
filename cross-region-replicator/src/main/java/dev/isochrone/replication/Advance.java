package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.model.row.OriginPartition;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One message that moves the cursors of many receiving partitions past changes that have no rows
 * for them. A batch from another region is split into <i>parts</i> for the partitions that have
 * rows in it. All other partitions must still learn that the batch has passed, and the advance
 * tells them in bulk.
 *
 * <p>For example, an advance covers the sequences (10, 30], and partition 2 has had a part that
 * ends at 20. Then {@code after} maps 2 to 20: partition 2 moves from 20 to 30, and all other
 * partitions from 10 to 30. An advance may overtake parts, because a partition that lacks its part
 * finds a gap and does not move.
 *
 * @param batch has no changes; empty to ask for the cursors only
 * @param after for each partition that has rows in the batch's interval: the end of its last part,
 *     or {@link #LEFT_OUT}
 */
public record Advance(
    OriginPartition sender, Optional<ChangeBatch> batch, SortedMap<Integer, Long> after) {
  /** The partition needs no advance, because a part with rows takes it just as far. */
  public static final long LEFT_OUT = -1;

  public Advance {
    after = Collections.unmodifiableSortedMap(new TreeMap<>(after));
    long to = batch.map(each -> each.interval().to()).orElse(LEFT_OUT);
    if (batch
            .filter(each -> !each.changes().isEmpty() || !each.source().origin().equals(sender))
            .isPresent()
        || after.values().stream().anyMatch(end -> end < LEFT_OUT || end > to)) {
      throw new IllegalArgumentException("invalid advance of " + sender);
    }
  }

  public static Advance query(OriginPartition sender) {
    return new Advance(sender, Optional.empty(), Collections.emptySortedMap());
  }

  /** The latest closed timestamp of these advances. */
  public static HlcTimestamp latest(List<Advance> advances) {
    return advances.stream()
        .flatMap(each -> each.batch.stream())
        .map(ChangeBatch::closed)
        .reduce(HlcTimestamp.MIN, HlcTimestamp::max);
  }

  public boolean isFor(int partition) {
    return after.getOrDefault(partition, 0L) != LEFT_OUT;
  }

  /** The batch as a partition applies it; empty for a query, or if the partition is left out. */
  public Optional<ChangeBatch> partFor(int partition) {
    Long from = after.get(partition);
    return from == null
        ? batch
        : batch
            .filter(any -> from != LEFT_OUT)
            .map(whole -> BatchSplitter.part(whole, from, List.of()));
  }

  /** Encodes it for calls and logs. */
  public ByteWriter write(ByteWriter out) {
    sender.write(out);
    out.bytes(batch.map(ChangeBatchCodec::encode).orElse(Bytes.EMPTY)).varint(after.size());
    after.forEach((partition, end) -> out.u32(partition).u64(end));
    return out;
  }

  public static Advance read(ByteReader in) throws FormatException {
    OriginPartition sender = OriginPartition.read(in);
    Bytes batch = in.bytes();
    SortedMap<Integer, Long> after = new TreeMap<>();
    for (int left = in.count(4 + 8); left > 0; left--) {
      after.put(in.nonNegativeInt("partition"), in.u64());
    }
    return new Advance(
        sender,
        batch.isEmpty() ? Optional.empty() : Optional.of(ChangeBatchCodec.decode(batch)),
        after);
  }
}
