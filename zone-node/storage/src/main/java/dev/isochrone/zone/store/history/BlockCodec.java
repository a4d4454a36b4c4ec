package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.record.StoredRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Encodes entries of history as <b>blocks</b>, the units in which a {@link Segment} file is written
 * and read. A block has a length and a checksum, and is encrypted if the node has a key.
 *
 * <p>An entry says what a row was ({@code row}) until the time ({@code until}) at which a {@code
 * greater} version replaced it. The time in that version's stamp is never before {@code until}, and
 * is stored as the difference.
 */
record BlockCodec(Keyring keys) {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("block of history", 1);
  private static final int PLAIN = 0;
  private static final int ENCRYPTED = 1;

  /** A flag of an entry: the old version arrived only after the greater one. */
  private static final int OVERTAKEN = 1;

  /** A flag of an entry: the greater version is an erasure. */
  private static final int ERASED = 2;

  /**
   * A flag of an entry: the row is multi-master, and the entry ends with what the row has become.
   */
  private static final int MERGED = 4;

  private static final int ENTRY_BYTES_MIN = 12;

  /**
   * Encodes the block that continues a segment. It is encrypted if the keyring has a <b>primary</b>
   * key, the encryption key for new data. Otherwise the keyring notes that the disk has plaintext.
   */
  Bytes encode(Segment segment, List<OldVersion> entries) {
    Bytes plain = encodeEntries(entries);
    Optional<DataKey> key = keys.primary();
    if (key.isEmpty()) {
      keys.noteUse(Keyring.PLAIN);
    }
    Bytes body =
        key.map(it -> Bytes.wrap(it.encrypt(plain.shared(), place(segment, segment.bytes()), 0)))
            .orElse(plain);
    Bytes block =
        FORMAT.encode(
            1 + body.length(), out -> out.u8(key.isEmpty() ? PLAIN : ENCRYPTED).raw(body));
    return new ByteWriter(ByteWriter.varintBytes(block.length()) + block.length())
        .bytes(block)
        .toBytes();
  }

  /**
   * Decodes some rows' entries in the next block, which begins at this offset of the segment.
   *
   * @throws IOException if its key is missing, which is no damage
   */
  List<OldVersion> decode(Segment segment, int offset, ByteReader in, Predicate<StoredKey> isWanted)
      throws FormatException, IOException {
    ByteReader block = FORMAT.decode(in.bytes());
    return switch (block.u8()) {
      case PLAIN -> decodeEntries(block, isWanted);
      case ENCRYPTED ->
          decodeEntries(decrypt(block.rest().shared(), place(segment, offset)), isWanted);
      default -> throw new FormatException(FormatException.Problem.NEWER_FORMAT, FORMAT.name());
    };
  }

  private ByteReader decrypt(byte[] body, byte[] place) throws FormatException, IOException {
    int id = DataKey.idOf(body, 0);
    DataKey key = keys.find(id).orElseThrow(() -> new IOException("key " + id + " is missing"));
    return new ByteReader(Bytes.wrap(key.decrypt(body, place, 0)));
  }

  /** The associated data of the encryption, so that a block can't be decrypted at another place. */
  private static byte[] place(Segment segment, int offset) {
    return new ByteWriter(16).u32(segment.tableId()).u64(segment.number()).u32(offset).toArray();
  }

  static Bytes encodeEntries(List<OldVersion> entries) {
    ByteWriter out = new ByteWriter(entries.stream().mapToInt(OldVersion::bytes).sum());
    out.varint(entries.size());
    for (OldVersion entry : entries) {
      out.u8(
              (entry.isOvertaken() ? OVERTAKEN : 0)
                  | (entry.isErased() ? ERASED : 0)
                  | (entry.merge().isPresent() ? MERGED : 0))
          .hlc(entry.until())
          .varint(entry.greater().stamp().at().packed() - entry.until().packed())
          .varint(entry.greater().stamp().origin().number())
          .varint(entry.greater().homeEpoch())
          .bytes(entry.key().bytes())
          .bytes(entry.row().isEmpty() ? Bytes.EMPTY : entry.row().get().record());
      entry.merge().ifPresent(merge -> out.u32(merge.step()).bytes(merge.row().record()));
    }
    return out.toBytes();
  }

  static List<OldVersion> decodeEntries(ByteReader in, Predicate<StoredKey> isWanted)
      throws FormatException {
    List<OldVersion> entries = new ArrayList<>();
    for (int left = in.count(ENTRY_BYTES_MIN); left > 0; left--) {
      decodeEntry(in, isWanted).ifPresent(entries::add);
    }
    in.checkEnd(FORMAT.name());
    return entries;
  }

  private static Optional<OldVersion> decodeEntry(ByteReader in, Predicate<StoredKey> isWanted)
      throws FormatException {
    int flags = in.u8();
    if ((flags & ~(OVERTAKEN | ERASED | MERGED)) != 0) {
      throw new FormatException(FormatException.Problem.NEWER_FORMAT, "flags " + flags);
    }
    HlcTimestamp until = in.hlc();
    Version greater = decodeVersion(until, in);
    StoredKey key = StoredKey.decode(in.bytes());
    ByteReader stored = in.slice(in.count(1));
    boolean isMerged = (flags & MERGED) != 0;
    int step = isMerged ? in.u32() : 0;
    ByteReader merged = in.slice(isMerged ? in.count(1) : 0);
    if (!isWanted.test(key)) {
      return Optional.empty();
    }
    Optional<StoredRow> row = decodeRow(stored.rest());
    Optional<OldVersion.Merge> merge =
        decodeRow(merged.rest()).map(after -> new OldVersion.Merge(after, step));
    boolean isOvertaken = (flags & OVERTAKEN) != 0;
    if (isOvertaken && row.isEmpty()) {
      throw FormatException.malformed("an overtaken version has no record");
    }
    return Optional.of(
        new OldVersion(key, row, greater, until, isOvertaken, (flags & ERASED) != 0, merge));
  }

  private static Optional<StoredRow> decodeRow(Bytes record) throws FormatException {
    return record.isEmpty()
        ? Optional.empty()
        : Optional.of(new StoredRow(RecordCodec.version(record), record));
  }

  private static Version decodeVersion(HlcTimestamp time, ByteReader in) throws FormatException {
    try {
      HlcTimestamp at = new HlcTimestamp(Math.addExact(time.packed(), in.varint()));
      Stamp stamp = new Stamp(at, new Origin(Math.toIntExact(in.varint())));
      return new Version(Math.toIntExact(in.varint()), stamp);
    } catch (ArithmeticException | IllegalArgumentException e) {
      throw FormatException.malformed("an entry has an invalid version: " + e.getMessage());
    }
  }
}
