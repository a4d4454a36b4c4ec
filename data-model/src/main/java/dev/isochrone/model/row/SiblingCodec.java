package dev.isochrone.model.row;

import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes rows of multi-master tables. A <b>record</b> is the stored form of one row version: a
 * header, a payload and a checksum. A row with one version is encoded as the record of that
 * version. Siblings are encoded as an outer record, the <b>envelope</b>, whose payload has their
 * number and their records. Each set has exactly one encoding, so regions with the same versions
 * store the same bytes.
 */
public final class SiblingCodec {
  /**
   * The minimum size of a sibling: a record without cause id, context and payload, and its length.
   */
  private static final int MEMBER_BYTES_MIN = 37;

  private SiblingCodec() {}

  /**
   * The version and deletion state of a record whose checksum was verified.
   *
   * @param version the newest version, if there are siblings
   * @param tombstone whether the row is deleted: all its versions are tombstones
   */
  public record VerifiedRecord(Version version, boolean tombstone) {}

  /** Verifies the checksums of any record, including those of rows with a home region. */
  public static VerifiedRecord verify(StoredKey key, Bytes record) throws FormatException {
    RecordCodec.DecodedRecord read = decodeRecord(key, record);
    if ((read.flags() & RecordCodec.SIBLINGS) == 0) {
      return new VerifiedRecord(read.row().version(), read.row().tombstone());
    }
    SiblingSet set = decodeSiblings(key, read);
    return new VerifiedRecord(set.newest().version(), set.isTombstone());
  }

  /** Encodes a row with these versions, unencrypted. */
  public static Bytes encode(StoredKey key, SiblingSet set) {
    if (set.isSingle()) {
      return RecordCodec.encode(key, set.newest());
    }
    List<Bytes> members = new ArrayList<>(set.versions().size());
    int size = 4;
    for (RowVersion version : set.versions().values()) {
      Bytes member = RecordCodec.encode(key, version);
      members.add(member);
      size += 4 + member.length();
    }
    ByteWriter payload = new ByteWriter(size).varint(members.size());
    members.forEach(payload::bytes);
    Bytes record = RecordCodec.encode(key, flags(set), envelope(set, payload.toBytes()));
    if (record.length() > RecordCodec.BYTES_MAX) {
      throw new IllegalArgumentException(
          "the siblings need " + record.length() + " bytes, more than " + RecordCodec.BYTES_MAX);
    }
    return record;
  }

  /**
   * Decodes the record of a multi-master row and verifies all its checksums against the key it was
   * stored under.
   *
   * @throws FormatException also if the versions can't form a row, because one has a home epoch,
   *     has replaced another one, or is not newer than its own context
   */
  public static SiblingSet decode(StoredKey key, Bytes record) throws FormatException {
    RecordCodec.DecodedRecord read = decodeRecord(key, record);
    return (read.flags() & RecordCodec.SIBLINGS) == 0
        ? toSiblingSet(List.of(read.row()))
        : decodeSiblings(key, read);
  }

  private static RecordCodec.DecodedRecord decodeRecord(StoredKey key, Bytes record)
      throws FormatException {
    return RecordCodec.decode(key, record, RecordCodec.TOMBSTONE | RecordCodec.SIBLINGS);
  }

  private static SiblingSet decodeSiblings(StoredKey key, RecordCodec.DecodedRecord read)
      throws FormatException {
    ByteReader in = new ByteReader(read.row().payload());
    int n = in.count(MEMBER_BYTES_MIN);
    if (n < 2 || n > SiblingSet.SIBLINGS_MAX) {
      throw FormatException.malformed("a set has " + n + " siblings");
    }
    List<RowVersion> versions = new ArrayList<>(n);
    for (int i = 0; i < n; i++) {
      RowVersion version = RecordCodec.decode(key, in.bytes());
      if (i > 0 && versions.get(i - 1).version().compareTo(version.version()) >= 0) {
        throw FormatException.malformed("the siblings are not in ascending order");
      }
      versions.add(version);
    }
    in.checkEnd("sibling set");
    SiblingSet set = toSiblingSet(versions);
    if (read.flags() != flags(set) || !read.row().equals(envelope(set, read.row().payload()))) {
      throw FormatException.malformed("the header of the record does not match its siblings");
    }
    return set;
  }

  private static SiblingSet toSiblingSet(List<RowVersion> versions) throws FormatException {
    try {
      return SiblingSet.of(versions);
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("invalid row: " + e.getMessage());
    }
  }

  private static int flags(SiblingSet set) {
    return RecordCodec.SIBLINGS | (set.isTombstone() ? RecordCodec.TOMBSTONE : 0);
  }

  /** The record that contains the siblings. Its header depends only on them. */
  private static RowVersion envelope(SiblingSet set, Bytes payload) {
    RowVersion newest = set.newest();
    return new RowVersion(
        newest.version(),
        /* tombstone= */ false,
        new RowVersion.WrittenBy(0, newest.writtenBy().policyVersion()),
        new RowVersion.CauseOf(Cause.MERGE, Bytes.EMPTY),
        set.seenByWriters(),
        payload);
  }
}
