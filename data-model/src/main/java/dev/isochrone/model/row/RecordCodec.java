package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.key.StoredKey;
import java.lang.invoke.VarHandle;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.zip.CRC32C;

/**
 * Encodes versions of rows as records. A record has the same bytes in every outbox, link and
 * region:
 *
 * <pre>
 *   u8 format | u8 flags | u32 checksum | stamp | u32 home epoch | u32 schema version
 *   | u32 policy version | u32 key id | u8 cause | cause id | causal context | payload
 * </pre>
 *
 * <p>The {@link Cause} says why the version was written. The cause id of a transaction is its
 * commit time and its id. That of an operator's write, or of a <i>re-home</i>, is the version whose
 * content is repeated, if any. A re-home is an heir's rewrite of a row after a failover.
 *
 * <p>A <i>verified</i> record has passed its checksum, so methods can read its fields at fixed
 * offsets.
 */
public final class RecordCodec {
  /** Maximum size of a record: the longest document and its header. */
  public static final int BYTES_MAX = (1 << 20) + (1 << 16);

  /**
   * The length of a re-home's cause id if that id ends with the {@link #patchedAt} time of the
   * version that the re-home repeats.
   */
  private static final int PATCH_SOURCE_BYTES = 24;

  private static final int FORMAT = 1;

  static final int TOMBSTONE = 1;

  /** The payload is a set of siblings: {@link SiblingCodec}. */
  static final int SIBLINGS = 2;

  private static final int FLAGS_OFFSET = 1;
  private static final int CRC_OFFSET = 2;
  private static final int CRC_END = CRC_OFFSET + 4;
  private static final int CONTEXT_ENTRY_BYTES = 12;

  /**
   * The size of the fixed fields: format, flags, checksum, stamp, home epoch, schema version,
   * policy version, key id, cause.
   */
  private static final int FIXED_BYTES = CRC_END + 12 + 4 + 4 + 4 + 4 + 1;

  private static final int KEY_ID_OFFSET = FIXED_BYTES - 1 - 4;
  private static final VarHandle U32 = ByteReader.bigEndian(int[].class);
  private static final VarHandle U64 = ByteReader.bigEndian(long[].class);

  private RecordCodec() {}

  /** Encodes a version of a row, unencrypted. */
  public static Bytes encode(StoredKey key, RowVersion row) {
    return encode(key, row.tombstone() ? TOMBSTONE : 0, row);
  }

  /** Encodes a version with these flags instead of those that follow from the version. */
  static Bytes encode(StoredKey key, int flags, RowVersion row) {
    ByteWriter out = new ByteWriter(encodedBytes(row));
    out.u8(FORMAT).u8(flags).u32(0);
    out.stamp(row.version().stamp()).u32(row.version().homeEpoch());
    out.u32(row.writtenBy().schemaVersion()).u32(row.writtenBy().policyVersion());
    out.u32(0); // key id 0: not encrypted
    out.u8(row.cause().cause().number()).bytes(row.cause().id());
    context(out, row.context());
    CRC32C crc = new CRC32C();
    crc.update(key.bytes().shared());
    out.raw(row.payload())
        .updateChecksum(crc, 0, CRC_OFFSET)
        .updateChecksum(crc, CRC_END, out.size());
    return out.putU32(CRC_OFFSET, (int) crc.getValue()).toBytes();
  }

  /**
   * Returns a fast encoder for versions that differ from this one only in their key and payload. It
   * copies the model's header, and computes only the checksum.
   */
  public static BiFunction<StoredKey, Bytes, Bytes> encoderLike(
      StoredKey modelKey, RowVersion model) {
    byte[] template = encode(modelKey, model).shared();
    int headerBytes = template.length - model.payload().length();
    return (key, payload) -> {
      byte[] record = new byte[headerBytes + payload.length()];
      System.arraycopy(template, 0, record, 0, headerBytes);
      System.arraycopy(payload.shared(), 0, record, headerBytes, payload.length());
      U32.set(record, CRC_OFFSET, checksum(key, record, 0, record.length));
      return Bytes.wrap(record);
    };
  }

  /** The size of a version's record in bytes, which does not depend on the key. */
  public static int encodedBytes(RowVersion row) {
    int id = row.cause().id().length();
    int seen = row.context().upTo().size();
    return FIXED_BYTES
        + (ByteWriter.varintBytes(id) + id)
        + (ByteWriter.varintBytes(seen) + seen * CONTEXT_ENTRY_BYTES)
        + row.payload().length();
  }

  /** A decoded record: its flags and the row version. */
  record DecodedRecord(int flags, RowVersion row) {}

  /**
   * Decodes the record of a single version and verifies its checksum against the key it was stored
   * under. Fails for a set of siblings; {@link SiblingCodec} decodes both.
   */
  public static RowVersion decode(StoredKey key, Bytes record) throws FormatException {
    return decode(key, record, TOMBSTONE).row();
  }

  /** Decodes a record and fails if it has flags that are not in {@code knownFlags}. */
  static DecodedRecord decode(StoredKey key, Bytes record, int knownFlags) throws FormatException {
    if (record.length() > BYTES_MAX) {
      throw FormatException.malformed(
          "the record has " + record.length() + " bytes, more than " + BYTES_MAX);
    }
    ByteReader in = new ByteReader(record);
    in.checkFormat(
        FORMAT, "record"); // first, because another format may have its checksum elsewhere
    int flags = in.u8();
    if (in.u32() != checksum(key, record.shared(), 0, record.length())) {
      throw new FormatException(Problem.CHECKSUM, "record");
    }
    if ((flags & ~knownFlags) != 0) {
      throw new FormatException(Problem.NEWER_FORMAT, "the record has unknown flags: " + flags);
    }
    Stamp stamp = in.stamp();
    Version version = new Version(in.nonNegativeInt("home epoch"), stamp);
    RowVersion.WrittenBy writtenBy =
        new RowVersion.WrittenBy(
            in.nonNegativeInt("schema version"), in.nonNegativeInt("policy version"));
    if (in.u32() != 0) {
      throw new FormatException(Problem.NEWER_FORMAT, "the record is encrypted");
    }
    RowVersion.CauseOf cause = cause(in);
    CausalContext context = context(in);
    // With SIBLINGS, the flag means that all siblings are tombstones.
    boolean tombstone = flags == TOMBSTONE;
    if (tombstone && in.remaining() > 0) {
      throw FormatException.malformed("a tombstone has a payload");
    }
    return new DecodedRecord(
        flags, new RowVersion(version, tombstone, writtenBy, cause, context, in.rest()));
  }

  /** Whether a verified record is a tombstone, or a set of siblings that are all tombstones. */
  public static boolean isTombstone(Bytes record) {
    return isTombstone(record.shared(), 0);
  }

  /**
   * Whether the verified record at this offset is a tombstone, or has only tombstones as siblings.
   */
  public static boolean isTombstone(byte[] array, int from) {
    return (array[from + FLAGS_OFFSET] & TOMBSTONE) != 0;
  }

  /**
   * Verifies a record in its place, and returns where its payload begins. Returns -1 unless it is
   * an intact single version with a payload and no causal context; {@link #decode} reads the
   * others.
   */
  public static int findPayload(StoredKey key, byte[] array, int from, int to) {
    int causeId = from + FIXED_BYTES;
    if (causeId >= to
        || array[from] != FORMAT
        || array[from + FLAGS_OFFSET] != 0
        || (int) U32.get(array, from + CRC_OFFSET) != checksum(key, array, from, to)
        || (int) U32.get(array, from + KEY_ID_OFFSET) != 0
        || Cause.numbered(Byte.toUnsignedInt(array[causeId - 1])).isEmpty()) {
      return -1;
    }
    // Only a cause id with a length of one byte is handled; a longer length is a negative byte. An
    // empty context is a single zero.
    int context = causeId + 1 + array[causeId];
    return context > causeId && context + 1 < to && array[context] == 0 ? context + 1 : -1;
  }

  /** Whether a verified record has the cause {@link Cause#ERASURE}. */
  public static boolean isErasure(Bytes record) {
    return isTombstone(record) && record.at(FIXED_BYTES - 1) == Cause.ERASURE.number();
  }

  /**
   * The time at which the patch of a staged commit wrote the content of a verified record with a
   * home; MIN if no patch did. For a re-home, that is the time of the patch that wrote its source.
   */
  public static HlcTimestamp patchedAt(Bytes record) {
    int cause = record.at(FIXED_BYTES - 1);
    if (cause == Cause.PATCH.number()) {
      return new HlcTimestamp((long) U64.get(record.shared(), CRC_END));
    }
    return cause == Cause.RE_HOME.number() && record.at(FIXED_BYTES) == PATCH_SOURCE_BYTES
        ? new HlcTimestamp(
            (long) U64.get(record.shared(), FIXED_BYTES + 1 + PATCH_SOURCE_BYTES - Long.BYTES))
        : HlcTimestamp.MIN;
  }

  /** Whether a verified record is a set of siblings. */
  public static boolean isSiblings(Bytes record) {
    return (record.at(FLAGS_OFFSET) & SIBLINGS) != 0;
  }

  /** The version of a record, without verifying the record. */
  public static Version version(Bytes record) throws FormatException {
    ByteReader in = new ByteReader(record);
    ByteReader unused = in.slice(CRC_END);
    Stamp stamp = in.stamp();
    return new Version(in.nonNegativeInt("home epoch"), stamp);
  }

  /** The {@link RowVersion#time} of a verified record at an offset, without decoding it. */
  public static HlcTimestamp time(byte[] array, int from) {
    boolean hasCommitTime = array[from + FIXED_BYTES - 1] == Cause.TRANSACTION.number();
    int offset = from + CRC_END;
    if (hasCommitTime) { // It follows the length of the cause id.
      offset = from + FIXED_BYTES + 1;
      while (array[offset - 1] < 0) {
        offset++;
      }
    }
    return new HlcTimestamp((long) U64.get(array, offset));
  }

  /** Encodes a causal context. */
  public static void context(ByteWriter out, CausalContext context) {
    out.varint(context.upTo().size());
    if (!context.upTo().isEmpty()) { // Most are, and an iterator would be garbage.
      context.upTo().forEach((origin, upTo) -> out.origin(origin).hlc(upTo));
    }
  }

  /** Decodes a causal context. */
  public static CausalContext context(ByteReader in) throws FormatException {
    int n = in.count(CONTEXT_ENTRY_BYTES);
    if (n == 0) {
      return CausalContext.EMPTY;
    }
    SortedMap<Origin, HlcTimestamp> upTo = new TreeMap<>();
    for (int i = 0; i < n; i++) {
      Origin origin = in.origin();
      if (!upTo.isEmpty() && upTo.lastKey().compareTo(origin) >= 0) {
        throw FormatException.malformed("the causal context is not in ascending order");
      }
      upTo.put(origin, in.hlc());
    }
    return new CausalContext(upTo);
  }

  private static RowVersion.CauseOf cause(ByteReader in) throws FormatException {
    int number = in.u8();
    Cause cause =
        Cause.numbered(number)
            .orElseThrow(
                () -> new FormatException(Problem.NEWER_FORMAT, "unknown cause " + number));
    Bytes id = in.bytes();
    if (cause == Cause.WRITE && !id.isEmpty()) {
      throw FormatException.malformed("a plain write has a cause id");
    }
    return new RowVersion.CauseOf(cause, id);
  }

  /** The checksum covers the stored key and the record, except for the checksum field itself. */
  private static int checksum(StoredKey key, byte[] array, int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(key.bytes().shared());
    crc.update(array[from]);
    crc.update(array[from + FLAGS_OFFSET]);
    crc.update(array, from + CRC_END, to - from - CRC_END);
    return (int) crc.getValue();
  }
}
