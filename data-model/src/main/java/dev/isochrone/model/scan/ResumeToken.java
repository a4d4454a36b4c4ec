package dev.isochrone.model.scan;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import java.util.Optional;

/**
 * The position of an interrupted scan, from which any node can continue. The token contains the
 * range of the scan, so it can't be used for another one.
 *
 * @param tableId the id of the scanned table
 * @param position the position from which the scan continues
 * @param moment the time as of which a scan of the past reads all its rows
 */
public record ResumeToken(
    int tableId, ScanRange range, Position position, Optional<HlcTimestamp> moment) {
  private static final int AFTER_ROW = 1;
  private static final int AT_SLOT = 2;
  private static final int AFTER_KEY = 3;

  /** Added to the format if the token has a moment. */
  private static final int HAS_MOMENT = 4;

  /** The position a scan has reached. */
  public sealed interface Position {}

  /** The scan continues after this row. */
  public record AfterRow(StoredKey last) implements Position {}

  /** The scan continues at the start of this slot. */
  public record AtSlot(Slot first) implements Position {}

  /** A scan in the order of the primary key continues after this encoded key, in all slots. */
  public record AfterKey(ScanDirection direction, Bytes tuple) implements Position {}

  /** A token of a scan of the present. */
  public ResumeToken(int tableId, ScanRange range, Position position) {
    this(tableId, range, position, Optional.empty());
  }

  /** A token that continues after a row. */
  public ResumeToken(int tableId, ScanRange range, StoredKey last) {
    this(tableId, range, new AfterRow(last));
  }

  /** A token that continues at the start of a slot. */
  public ResumeToken(int tableId, ScanRange range, Slot first) {
    this(tableId, range, new AtSlot(first));
  }

  /** Encodes the token. */
  public Bytes encode() {
    ByteWriter out = new ByteWriter(256);
    int format =
        position instanceof AfterRow ? AFTER_ROW : position instanceof AtSlot ? AT_SLOT : AFTER_KEY;
    out.u8(moment.isPresent() ? format | HAS_MOMENT : format).u32(tableId);
    out.bytes(tuple(range.prefix())).bytes(tuple(range.from())).bytes(tuple(range.to()));
    if (position instanceof AfterRow afterRow) {
      out.bytes(afterRow.last().bytes());
    } else if (position instanceof AtSlot atSlot) {
      out.u16(atSlot.first().number());
    } else if (position instanceof AfterKey afterKey) {
      out.u8(afterKey.direction() == ScanDirection.DESCENDING ? 1 : 0).bytes(afterKey.tuple());
    } else {
      throw new AssertionError(position);
    }
    moment.ifPresent(out::hlc);
    return out.checksum().toBytes();
  }

  /** Decodes a token and verifies its checksum. */
  public static ResumeToken decode(Bytes token) throws FormatException {
    ByteReader in = new ByteReader(token);
    int format = in.u8();
    int kind = format & ~HAS_MOMENT;
    if (kind != AFTER_ROW && kind != AT_SLOT && kind != AFTER_KEY) {
      throw new FormatException(
          Problem.NEWER_FORMAT, "the resume token has the unknown format " + format);
    }
    if (!ChecksummedFormat.isIntact(token)) {
      throw new FormatException(Problem.CHECKSUM, "resume token");
    }
    int table = in.nonNegativeInt("table id");
    ScanRange range = new ScanRange(key(in.bytes()), key(in.bytes()), key(in.bytes()));
    Position position =
        switch (kind) {
          case AFTER_ROW -> decodeAfterRow(table, in);
          case AT_SLOT -> decodeAtSlot(in);
          default -> decodeAfterKey(in);
        };
    Optional<HlcTimestamp> moment = kind == format ? Optional.empty() : Optional.of(in.hlc());
    int unused = in.u32(); // the checksum, verified above
    in.checkEnd("resume token");
    return new ResumeToken(table, range, position, moment);
  }

  private static Position decodeAfterRow(int table, ByteReader in) throws FormatException {
    StoredKey last = StoredKey.decode(in.bytes());
    if (last.tableId() != table) {
      throw FormatException.malformed("the resume token refers to two tables");
    }
    return new AfterRow(last);
  }

  private static Position decodeAtSlot(ByteReader in) throws FormatException {
    int slot = in.u16();
    if (slot >= Slot.COUNT) {
      throw FormatException.malformed("the resume token has the invalid slot " + slot);
    }
    return new AtSlot(new Slot(slot));
  }

  private static Position decodeAfterKey(ByteReader in) throws FormatException {
    int direction = in.u8();
    if (direction > 1) {
      throw FormatException.malformed("the resume token has the invalid direction " + direction);
    }
    return new AfterKey(
        direction == 1 ? ScanDirection.DESCENDING : ScanDirection.ASCENDING, in.bytes());
  }

  /** The position of a scan in the order of the primary key; empty for other scans. */
  public Optional<AfterKey> afterKey() {
    return position instanceof AfterKey afterKey ? Optional.of(afterKey) : Optional.empty();
  }

  /** Whether the token belongs to a scan of this range of this table. */
  public boolean matches(int table, ScanRange scanned) {
    return tableId == table && range.equals(scanned);
  }

  /** The part of the scan's keys that has not been scanned yet. The token must have a slot. */
  public StoredKeyRange remaining(StoredKeyRange keys) {
    return position instanceof AfterRow afterRow
        ? keys.after(afterRow.last())
        : keys.intersect(StoredKeyRange.ofSlots(tableId, ((AtSlot) position).first(), Slot.LAST));
  }

  /** The first slot that may contain further rows; empty if the scan does not go by slot. */
  public Optional<Slot> slot() {
    return position instanceof AfterRow afterRow
        ? afterRow.last().slot()
        : position instanceof AtSlot atSlot ? Optional.of(atSlot.first()) : Optional.empty();
  }

  private static Bytes tuple(Optional<Key> key) {
    return key.map(KeyTuple::encode).orElse(Bytes.EMPTY);
  }

  private static Optional<Key> key(Bytes tuple) throws FormatException {
    return tuple.isEmpty() ? Optional.empty() : Optional.of(KeyTuple.decode(tuple));
  }
}
