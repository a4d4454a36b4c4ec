package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.key.StoredKey;
import java.util.List;

/**
 * A change to a row that is replicated to other regions.
 *
 * @param sequence the position in the outbox of the origin partition, from 1
 * @param record the encoded content, whose format depends on the kind; identical in all regions
 */
public record Change(long sequence, Kind kind, StoredKey key, Bytes record) {
  /** The kinds of changes. The numbers are part of outboxes and batches and are never reused. */
  public enum Kind {
    /** A new version of the row ({@link RecordCodec}) or its siblings ({@link SiblingCodec}). */
    ROW(1),
    /** A version was lost in a conflict: {@link ConflictCodec}. */
    CONFLICT(8),
    /** A version recorded as lost was not lost after all; the record is the version's stamp. */
    CONFLICT_WITHDRAWN(9),
    /**
     * A row as the sender has it, with versions of other regions: a multi-master row ({@link
     * SiblingCodec}), or one that a departed region wrote.
     */
    COPY(10),
    /**
     * A conflict record from any region, in any state: {@link ConflictCodec}. It is used if the
     * lost version is a late write, is settled by an operator, or is from a region that has left
     * the cluster.
     */
    CONFLICT_COPY(11);

    private static final List<Kind> ALL = List.of(values());

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }

    /** Whether the change can be about a version of another region than its sender. */
    public boolean isCopy() {
      return this == COPY || this == CONFLICT_COPY;
    }

    static Kind numbered(int number) throws FormatException {
      for (Kind kind : ALL) {
        if (kind.number == number) {
          return kind;
        }
      }
      throw new FormatException(Problem.NEWER_FORMAT, "change of kind " + number);
    }
  }

  /**
   * The version that a change concerns.
   *
   * @param version the stamp of the version; its region sent the change, unless it is a copy
   * @param latest the greatest timestamp in the change
   */
  public record Subject(Stamp version, HlcTimestamp latest) {}

  public Change {
    if (sequence < 1) {
      throw new IllegalArgumentException("the sequence must be positive: " + sequence);
    }
  }

  /** A change with a row's new version. */
  public Change(long sequence, StoredKey key, Bytes record) {
    this(sequence, Kind.ROW, key, record);
  }

  /** A change that repeats a row for regions that may lack it. */
  public static Change copy(long sequence, StoredKey key, Bytes record) {
    return new Change(sequence, Kind.COPY, key, record);
  }

  /** A change that reports a lost version. */
  public static Change conflict(long sequence, ConflictRecord conflict) {
    return new Change(sequence, Kind.CONFLICT, conflict.key(), ConflictCodec.encode(conflict));
  }

  /** A change that carries a conflict record as it is, whichever region wrote the version. */
  public static Change conflictCopy(long sequence, ConflictRecord conflict) {
    return new Change(sequence, Kind.CONFLICT_COPY, conflict.key(), ConflictCodec.encode(conflict));
  }

  /** A change that withdraws the report of a lost version. */
  public static Change withdrawn(long sequence, ConflictId conflict) {
    Bytes stamp = new ByteWriter(12).stamp(conflict.loser()).toBytes();
    return new Change(sequence, Kind.CONFLICT_WITHDRAWN, conflict.key(), stamp);
  }

  /** Returns the same change under another sequence. */
  public Change withSequence(long other) {
    return new Change(other, kind, key, record);
  }

  /** The id of the conflict that this change withdraws. The kind must be CONFLICT_WITHDRAWN. */
  public ConflictId withdrawn() throws FormatException {
    if (kind != Kind.CONFLICT_WITHDRAWN) {
      throw new IllegalStateException("not a withdrawal, but a change of kind " + kind);
    }
    ByteReader in = new ByteReader(record);
    ConflictId id = new ConflictId(key, in.stamp());
    in.checkEnd("withdrawal");
    return id;
  }

  /** Verifies the record and returns the version it concerns. */
  public Subject subject() throws FormatException {
    return switch (kind) {
      case ROW, COPY -> {
        Stamp stamp = SiblingCodec.verify(key, record).version().stamp();
        yield new Subject(stamp, stamp.at());
      }
      case CONFLICT, CONFLICT_COPY -> {
        ConflictRecord conflict = ConflictCodec.decode(key, record);
        yield new Subject(conflict.loser().version().stamp(), conflict.latest());
      }
      case CONFLICT_WITHDRAWN -> {
        Stamp stamp = withdrawn().loser();
        yield new Subject(stamp, stamp.at());
      }
    };
  }

  /** Whether the change deletes its row. The record must have been verified. */
  public boolean isDeletion() {
    return (kind == Kind.ROW || kind == Kind.COPY) && RecordCodec.isTombstone(record);
  }

  /** The maximum size of the change in an encoded batch, in bytes. */
  public int bytesMax() {
    return key.bytes().length() + record.length() + 24;
  }
}
