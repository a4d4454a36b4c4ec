package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.FormatException.Problem;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatchCodec;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.KvEntry;

/** Encodes outbox records in a store. */
public final class OutboxCodec {
  /** Flag: the record is the last change of its log entry. */
  private static final int LAST_OF_ENTRY = 1;

  /**
   * Flag: the record is no new write, but repeats an existing row for the peers that get a copy of
   * all rows.
   */
  private static final int COPY = 2;

  /** Flag: a resolved timestamp follows the flags. Without it, that equals the closed timestamp. */
  private static final int HAS_RESOLVED = 4;

  private OutboxCodec() {}

  /** The key of a sequence. Keys sort in outbox order. */
  public static Bytes key(long sequence) {
    return new ByteWriter(8).u64(sequence).toBytes();
  }

  public static KvChange put(OutboxRecord record) {
    Change change = record.change();
    ByteWriter body = new ByteWriter(change.bytesMax());
    int flags = (record.lastOfEntry() ? LAST_OF_ENTRY : 0) | (record.isCopy() ? COPY : 0);
    if (record.closed().isAfter(record.resolved())) {
      body.hlc(record.closed()).u8(flags | HAS_RESOLVED).hlc(record.resolved());
    } else {
      body.hlc(record.closed()).u8(flags);
    }
    ChangeBatchCodec.change(body, change);
    Bytes key = key(change.sequence());
    return new KvChange.Put(
        ColumnFamily.OUTBOX, key, Envelope.seal(ColumnFamily.OUTBOX, key, body.toBytes()));
  }

  public static OutboxRecord read(KvEntry entry) throws FormatException {
    ByteReader key = new ByteReader(entry.key());
    long sequence = key.nonNegativeLong("sequence");
    key.checkEnd("outbox key");
    if (sequence == 0) {
      throw FormatException.malformed("sequence 0");
    }
    ByteReader in = Envelope.open(ColumnFamily.OUTBOX, entry);
    HlcTimestamp closed = in.hlc();
    int flags = in.u8();
    if ((flags & ~(LAST_OF_ENTRY | COPY | HAS_RESOLVED)) != 0) {
      throw new FormatException(Problem.NEWER_FORMAT, "outbox record with flags " + flags);
    }
    HlcTimestamp resolved = (flags & HAS_RESOLVED) == 0 ? closed : in.hlc();
    Change change = ChangeBatchCodec.change(sequence, in);
    in.checkEnd("outbox record");
    return new OutboxRecord(
        change, closed, resolved, (flags & LAST_OF_ENTRY) != 0, /* isCopy= */ (flags & COPY) != 0);
  }
}
