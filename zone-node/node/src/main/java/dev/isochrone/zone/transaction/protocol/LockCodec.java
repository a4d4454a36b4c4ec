package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.SlotRange;
import java.time.Duration;
import java.util.List;

/** Encodes the calls and replies of row locks. */
final class LockCodec {
  /** A mode is encoded as its position in this list, so the order must stay. */
  private static final List<RowLockMode> MODES =
      List.of(
          RowLockMode.NONE,
          RowLockMode.KEY_SHARE,
          RowLockMode.SHARE,
          RowLockMode.NO_KEY_UPDATE,
          RowLockMode.WRITE,
          RowLockMode.UPDATE,
          RowLockMode.KEY_WRITE);

  private LockCodec() {}

  static void write(ByteWriter out, Call.Acquire call) {
    CallCodec.keys(call.id().write(out), call.keys())
        .u8(MODES.indexOf(call.mode()))
        .varint(call.patience().toMillis())
        .u8(call.skipsAbsent() ? 1 : 0)
        .u8(call.needsLeader() ? 1 : 0);
  }

  static void write(ByteWriter out, Call.Weaken call) {
    call.id().write(out).varint(call.kept().size());
    call.kept().forEach((key, mode) -> out.bytes(key.bytes()).u8(MODES.indexOf(mode)));
  }

  static void write(ByteWriter out, Call.Collect call) {
    out.origin(call.region()).varint(call.slots().size());
    call.slots().forEach(slots -> out.u16(slots.first()).u16(slots.last()));
    write(out, call.after().stream().toList());
  }

  static void write(ByteWriter out, List<Reply.Holding> locks) {
    out.varint(locks.size());
    locks.forEach(
        lock -> lock.owner().write(out).bytes(lock.key().bytes()).u8(MODES.indexOf(lock.mode())));
  }

  static Call readAcquire(ByteReader in) throws FormatException {
    return new Call.Acquire(
        TransactionId.read(in),
        in.list(1, CallCodec::key),
        mode(in),
        Duration.ofMillis(in.varint()),
        in.u8() != 0,
        in.u8() != 0);
  }

  static Call readWeaken(ByteReader in) throws FormatException {
    return new Call.Weaken(TransactionId.read(in), CallCodec.byKey(in, LockCodec::mode));
  }

  static Call readCollect(ByteReader in) throws FormatException {
    return new Call.Collect(
        in.origin(), in.list(4, LockCodec::slots), readHoldings(in).stream().findAny());
  }

  static List<Reply.Holding> readHoldings(ByteReader in) throws FormatException {
    return in.list(
        1, each -> new Reply.Holding(TransactionId.read(each), CallCodec.key(each), mode(each)));
  }

  static SlotRange slots(ByteReader in) throws FormatException {
    try {
      return new SlotRange(in.u16(), in.u16());
    } catch (IllegalArgumentException e) {
      throw FormatException.malformed("the slots are out of range");
    }
  }

  private static RowLockMode mode(ByteReader in) throws FormatException {
    int number = in.u8();
    if (number >= MODES.size()) {
      throw FormatException.malformed("a lock has the mode " + number);
    }
    return MODES.get(number);
  }
}
