package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.key.StoredKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes changes, and the batches in which links send an interval of an outbox to another region.
 * A batch has a byte of flags, of which the {@code HAS_} ones say which optional fields follow. It
 * ends with a checksum.
 *
 * <p>The kinds of changes 2 to 7 are reserved. The {@code u32} after the format of a batch is the
 * id of an encryption key. It is always 0, which means that the batch is not encrypted.
 */
public final class ChangeBatchCodec {
  private static final int FORMAT = 1;
  private static final int ENDS_INSIDE_ENTRY = 1;
  private static final int HAS_FREEZE = 2;
  private static final int HAS_MERGED = 4;
  private static final int HAS_RESOLVED = 8;
  private static final int IS_PART_OF_COPY = 16;
  private static final int KNOWN_FLAGS =
      ENDS_INSIDE_ENTRY | HAS_FREEZE | HAS_MERGED | HAS_RESOLVED | IS_PART_OF_COPY;
  private static final int CRC_BYTES = 4;

  /** The maximum size of a batch without its changes, in bytes. */
  public static final int OVERHEAD_BYTES = 256;

  private ChangeBatchCodec() {}

  /** Encodes a batch with its checksum. */
  public static Bytes encode(ChangeBatch batch) {
    int size = batch.changes().stream().mapToInt(Change::bytesMax).sum() + OVERHEAD_BYTES;
    ByteWriter out = new ByteWriter(size);
    boolean hasFreeze = !batch.freeze().equals(Freeze.NONE);
    out.u8(FORMAT).u32(0);
    ChangeBatch.Source source = batch.source();
    boolean hasMerged = !source.merged().isEmpty();
    boolean hasResolved = batch.closed().isAfter(batch.resolved());
    out.u8(
        (batch.endsInsideEntry() ? ENDS_INSIDE_ENTRY : 0)
            | (hasFreeze ? HAS_FREEZE : 0)
            | (hasMerged ? HAS_MERGED : 0)
            | (hasResolved ? HAS_RESOLVED : 0)
            | (batch.interval().isPartOfCopy() ? IS_PART_OF_COPY : 0));
    source.origin().write(out);
    out.u64(source.layoutVersion()).u32(source.partitions());
    if (hasMerged) {
      source.merged().write(out);
    }
    ChangeBatch.Interval interval = batch.interval();
    out.u64(interval.from()).u64(interval.to()).hlc(batch.closed()).u64(batch.settled());
    out.u64(interval.heldBack()).u64(interval.elsewhere());
    if (hasFreeze) {
      batch.freeze().write(out);
    }
    if (hasResolved) {
      out.hlc(batch.resolved());
    }
    out.varint(batch.changes().size());
    for (Change change : batch.changes()) {
      change(out.u64(change.sequence()), change);
    }
    return out.checksum().toBytes();
  }

  /** Verifies the checksum and decodes a batch. */
  public static ChangeBatch decode(Bytes bytes) throws FormatException {
    ByteReader in = verifyChecksum(bytes);
    in.checkFormat(FORMAT, "change batch");
    if (in.u32() != 0) {
      throw new FormatException(Problem.NEWER_FORMAT, "the change batch is encrypted");
    }
    int flags = in.u8();
    if ((flags & ~KNOWN_FLAGS) != 0) {
      throw new FormatException(
          Problem.NEWER_FORMAT, "the change batch has unknown flags: " + flags);
    }
    try {

      ChangeBatch.Source source =
          new ChangeBatch.Source(
              OriginPartition.read(in),
              in.nonNegativeLong("layout version"),
              in.nonNegativeInt("origin partitions"),
              (flags & HAS_MERGED) == 0 ? MergedPartitions.NONE : MergedPartitions.read(in));
      long from = in.nonNegativeLong("from");
      long to = in.nonNegativeLong("to");
      HlcTimestamp closed = in.hlc();
      long settled = in.nonNegativeLong("settled");
      ChangeBatch.Interval interval =
          new ChangeBatch.Interval(
              from,
              to,
              in.nonNegativeLong("held back"),
              in.nonNegativeLong("elsewhere"),
              (flags & IS_PART_OF_COPY) != 0);
      Freeze freeze = (flags & HAS_FREEZE) == 0 ? Freeze.NONE : Freeze.read(in);
      HlcTimestamp resolved = (flags & HAS_RESOLVED) == 0 ? closed : in.hlc();
      List<Change> changes = changes(in);
      in.checkEnd("change batch");
      return new ChangeBatch(
          source,
          interval,
          (flags & ENDS_INSIDE_ENTRY) != 0,
          closed,
          resolved,
          settled,
          changes,
          freeze);
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("change batch: " + e.getMessage());
    }
  }

  /** Encodes a change without its sequence. */
  public static void change(ByteWriter out, Change change) {
    Bytes key = change.key().bytes();
    Bytes record = change.record();
    int body = sizeOf(key) + sizeOf(record);
    out.u8(change.kind().number()).varint(body).bytes(key).bytes(record);
  }

  private static int sizeOf(Bytes bytes) {
    return ByteWriter.varintBytes(bytes.length()) + bytes.length();
  }

  /** Decodes a change that {@link #change(ByteWriter, Change)} has encoded. */
  public static Change change(long sequence, ByteReader in) throws FormatException {
    Change.Kind kind = Change.Kind.numbered(in.u8());
    ByteReader body = in.slice(in.count(1));
    StoredKey key = StoredKey.decode(body.bytes());
    Change change = new Change(sequence, kind, key, body.bytes());
    body.checkEnd("change");
    return change;
  }

  private static List<Change> changes(ByteReader in) throws FormatException {
    // The smallest change has a sequence, a kind and a length.
    int n = in.count(8 + 1 + 1);
    List<Change> changes = new ArrayList<>(n);
    for (int i = 0; i < n; i++) {
      changes.add(change(in.nonNegativeLong("sequence"), in));
    }
    return changes;
  }

  private static ByteReader verifyChecksum(Bytes bytes) throws FormatException {
    int body = bytes.length() - CRC_BYTES;
    if (body < 0) {
      throw new FormatException(Problem.TRUNCATED, "change batch");
    } else if (!ChecksummedFormat.isIntact(bytes)) {
      throw new FormatException(Problem.CHECKSUM, "change batch");
    }
    return new ByteReader(bytes.shared(), 0, body);
  }
}
