package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.rows.JointWrite;
import dev.isochrone.zone.partition.rows.MutationCodec;
import dev.isochrone.zone.partition.rows.RowBlock;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.store.record.Digest;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.protocol.Call.Moment.Covers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes the calls that a transaction makes to other nodes, and their replies. The first byte is
 * the kind.
 *
 * <p>A call gets new fields only at its end, and leaves them out while they have their defaults, so
 * that older nodes can read it.
 *
 * <p>Calls of kind 16 and above need format level 4, as do the optional last fields of gets, scans,
 * prepares and conclusions. The optional last field of a write needs level 5, as do the calls of
 * kind 32 and above.
 */
public final class CallCodec {
  /** The index of a constant in this list is its byte in a message, so the order must stay. */
  private static final List<Covers> COVERS =
      List.of(Covers.PARTITION, Covers.NOTHING, Covers.REGION, Covers.NOTHING_LEASED);

  private CallCodec() {}

  public static Bytes encode(Call call) {
    ByteWriter out = new ByteWriter(256);
    switch (call) {
      case Call.Get get -> {
        write(keys(out.u8(1), get.keys()), get.moment());
        writeLast(out, get.lastPatch());
      }
      case Call.Scan scan -> write(out.u8(2), scan);
      case Call.Recheck recheck ->
          rangeReads(MutationCodec.write(out.u8(3), recheck.rows()), recheck.ranges())
              .hlc(recheck.at());
      case Call.Lock lock -> keys(lock.id().write(out.u8(4)), lock.keys());
      case Call.Unlock unlock -> unlock.id().write(out.u8(5));
      case Call.Write write -> {
        write.id().write(out.u8(6)).raw(write.command().encode()).u8(write.isRepeated() ? 1 : 0);
        writeLast(out, write.after());
      }
      case Call.Joint joint ->
          joint.owner().write(out.u8(34)).raw(joint.command().encode()).hlc(joint.after());
      case Call.Hold hold -> hold.homes().write(hold.id().write(out.u8(35)).u32(hold.tableId()));
      case Call.Bulk bulk ->
          bulk.block().write(bulk.homes().write(out.u8(21).string(bulk.commit())));
      case Call.Prepare prepare -> write(out.u8(7), prepare);
      case Call.Delegate delegate ->
          delegate.owner().write(out.u8(22).raw(delegate.command().encode()));
      case Call.Conclude conclude -> {
        out.u8(8).raw(conclude.command().encode());
        conclude.owner().ifPresent(owner -> owner.write(out));
      }
      case Call.Replicate replicate ->
          write(out.u8(9).bytes(replicate.key().bytes()), replicate.version())
              .u32(replicate.concern().count());
      case Call.Inquire inquire -> inquire.id().write(out.u8(10)).u32(inquire.frozen());
      case Call.Intend intend -> out.u8(12).raw(intend.command().encode());
      case Call.AwaitStandbys await -> out.u8(13).hlc(await.upTo());
      case Call.Compute compute -> ComputeCodec.write(out.u8(14), compute);
      case Call.Cancel cancel -> ComputeCodec.write(out.u8(15), cancel.id());
      case Call.Acquire acquire -> LockCodec.write(out.u8(16), acquire);
      case Call.Weaken weaken -> LockCodec.write(out.u8(17), weaken);
      case Call.Collect collect -> LockCodec.write(out.u8(18), collect);
      case Call.Draw draw -> DrawCodec.write(out.u8(30), draw);
      case Call.AwaitHeirs await -> out.u8(31).hlc(await.upTo());
      case Call.AwaitSurvival await -> out.u8(32).hlc(await.upTo()).u32(await.homeVersion());
      case Call.Query query -> out.u8(33).bytes(query.request());
      case Call.Visit visit -> visit.id().write(out.u8(19));
      case Call.LastWrite last -> out.u8(20).u32(last.tableId()).u8(last.hasSkipped() ? 1 : 0);
      default -> ((Call.Status) call).id().write(out.u8(11));
    }
    return out.toBytes();
  }

  public static Call decodeCall(Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    int kind = in.u8();
    Call call =
        switch (kind) {
          case 1 -> new Call.Get(in.list(1, CallCodec::key), moment(in), lastTime(in));
          case 2 -> scan(in);
          case 3 ->
              new Call.Recheck(MutationCodec.read(in), in.list(1, CallCodec::rangeRead), in.hlc());
          case 4 -> new Call.Lock(TransactionId.read(in), in.list(1, CallCodec::key));
          case 5 -> new Call.Unlock(TransactionId.read(in));
          case 6 ->
              new Call.Write(
                  TransactionId.read(in),
                  command(in, RowCommand.Write.class),
                  in.u8() != 0,
                  lastTime(in));
          case 7 -> prepare(in);
          case 8 ->
              new Call.Conclude(
                  command(in, TransactionCommand.class), last(in, TransactionId::read));
          case 9 ->
              new Call.Replicate(key(in), version(in), new WriteConcern(Math.max(1, in.u32())));
          case 10 -> new Call.Inquire(TransactionId.read(in), in.nonNegativeInt("home version"));
          case 11 -> new Call.Status(TransactionId.read(in));
          case 12 -> new Call.Intend(command(in, TransactionCommand.Intent.class));
          case 13 -> new Call.AwaitStandbys(in.hlc());
          case 14 -> ComputeCodec.readCall(in);
          case 15 -> new Call.Cancel(ComputeCodec.readId(in));
          case 16 -> LockCodec.readAcquire(in);
          case 17 -> LockCodec.readWeaken(in);
          case 18 -> LockCodec.readCollect(in);
          case 19 -> new Call.Visit(TransactionId.read(in));
          case 20 -> new Call.LastWrite(in.nonNegativeInt("table"), in.u8() != 0);
          case 21 -> new Call.Bulk(in.string(), HomesVersion.read(in), RowBlock.read(in));
          case 22 ->
              new Call.Delegate(
                  command(in, TransactionCommand.Commit.class), TransactionId.read(in));
          case 30 -> DrawCodec.readCall(in);
          case 31 -> new Call.AwaitHeirs(in.hlc());
          case 32 -> new Call.AwaitSurvival(in.hlc(), in.nonNegativeInt("home version"));
          case 33 -> new Call.Query(in.bytes());
          case 34 ->
              new Call.Joint(TransactionId.read(in), command(in, JointWrite.class), in.hlc());
          case 35 ->
              new Call.Hold(
                  TransactionId.read(in), in.nonNegativeInt("table"), HomesVersion.read(in));
          default ->
              throw new FormatException(
                  FormatException.Problem.NEWER_FORMAT, "call of kind " + kind);
        };
    in.checkEnd("call");
    return call;
  }

  public static Bytes encode(Reply reply) {
    ByteWriter out = new ByteWriter(256);
    switch (reply) {
      case Reply.Rows rows -> write(out.u8(1), rows);
      case Reply.Locked locked ->
          write(keys(out.u8(7), locked.skipped()).hlc(locked.keyChangedAt()), locked.rows());
      case Reply.Holdings holdings -> LockCodec.write(out.u8(8), holdings.locks());
      case Reply.Computed computed -> ComputeCodec.write(out.u8(6), computed);
      case Reply.Drawn drawn -> DrawCodec.write(out.u8(30), drawn.drawn());
      case Reply.Output output -> out.u8(33).bytes(output.bytes());
      case Reply.Done done -> out.u8(2).hlc(done.at());
      case Reply.Decided decided -> out.u8(9).hlc(decided.at());
      case Reply.Waiting waiting -> {
        out.u8(3);
        waiting.holders().forEach(holder -> holder.write(out));
      }
      default -> out.u8(reply instanceof Reply.Aborted ? 4 : 5);
    }
    return out.toBytes();
  }

  public static Reply decodeReply(Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    int kind = in.u8();
    Reply reply =
        switch (kind) {
          case 1 -> rows(in);
          case 2 -> new Reply.Done(in.hlc());
          case 3 -> waiting(in);
          case 4 -> new Reply.Aborted();
          case 5 -> new Reply.Unknown();
          case 6 -> ComputeCodec.readReply(in);
          case 7 -> locked(in);
          case 8 -> new Reply.Holdings(LockCodec.readHoldings(in));
          case 9 -> new Reply.Decided(in.hlc());
          case 30 -> DrawCodec.readReply(in);
          case 33 -> new Reply.Output(in.bytes());
          default ->
              throw new FormatException(
                  FormatException.Problem.NEWER_FORMAT, "reply of kind " + kind);
        };
    in.checkEnd("reply");
    return reply;
  }

  private static Call scan(ByteReader in) throws FormatException {
    Call.Range range = range(in);
    int rowsMax = in.nonNegativeInt("rows");
    Call.Moment moment = moment(in);
    if (in.remaining() == 0) {
      return new Call.Scan(range, rowsMax, moment);
    }
    ScanDirection direction = in.u8() == 0 ? ScanDirection.ASCENDING : ScanDirection.DESCENDING;
    return new Call.Scan(range, rowsMax, moment, direction, in.nonNegativeInt("bytes"));
  }

  private static Call prepare(ByteReader in) throws FormatException {
    var command = command(in, TransactionCommand.Prepare.class);
    List<Call.RangeRead> ranges = in.list(1, CallCodec::rangeRead);
    return in.remaining() == 0
        ? new Call.Prepare(command, ranges, command.id(), Map.of(), HlcTimestamp.MIN)
        : new Call.Prepare(
            command, ranges, TransactionId.read(in), byKey(in, ByteReader::hlc), in.hlc());
  }

  private static Reply.Rows rows(ByteReader in) throws FormatException {
    return new Reply.Rows(
        in.hlc(),
        in.hlc(),
        Confirmed.read(in),
        in.list(1, row -> new KeyedRow(key(row), new StoredRow(version(row), row.bytes()))),
        last(in, CallCodec::key));
  }

  private static Reply locked(ByteReader in) throws FormatException {
    List<StoredKey> skipped = in.list(1, CallCodec::key);
    HlcTimestamp keyChangedAt = in.hlc();
    return new Reply.Locked(rows(in), skipped, keyChangedAt);
  }

  private static Reply waiting(ByteReader in) throws FormatException {
    List<TransactionId> holders = new ArrayList<>();
    while (in.remaining() > 0) {
      holders.add(TransactionId.read(in));
    }
    return new Reply.Waiting(holders);
  }

  static <T> Map<StoredKey, T> byKey(ByteReader in, ByteReader.Decoder<T> value)
      throws FormatException {
    Map<StoredKey, T> values = new LinkedHashMap<>();
    for (int left = in.count(2); left > 0; left--) {
      values.put(key(in), value.read(in));
    }
    return values;
  }

  /** A last field that may be absent. */
  private static <T> Optional<T> last(ByteReader in, ByteReader.Decoder<T> field)
      throws FormatException {
    return in.remaining() == 0 ? Optional.empty() : Optional.of(field.read(in));
  }

  /** Writes a time as an optional last field, which is left out if the time is MIN. */
  private static void writeLast(ByteWriter out, HlcTimestamp time) {
    if (time.isAfter(HlcTimestamp.MIN)) {
      out.hlc(time);
    }
  }

  private static HlcTimestamp lastTime(ByteReader in) throws FormatException {
    return last(in, ByteReader::hlc).orElse(HlcTimestamp.MIN);
  }

  private static <T extends Command> T command(ByteReader in, Class<T> type)
      throws FormatException {
    Command command = PartitionState.COMMANDS.decode(in);
    if (!type.isInstance(command)) {
      throw FormatException.malformed("the call has a command of another kind");
    }
    return type.cast(command);
  }

  static ByteWriter keys(ByteWriter out, List<StoredKey> keys) {
    out.varint(keys.size());
    keys.forEach(key -> out.bytes(key.bytes()));
    return out;
  }

  static StoredKey key(ByteReader in) throws FormatException {
    return StoredKey.decode(in.bytes());
  }

  private static void write(ByteWriter out, Reply.Rows rows) {
    out.hlc(rows.at()).hlc(rows.since());
    rows.confirmed().write(out);
    out.varint(rows.rows().size());
    for (KeyedRow row : rows.rows()) {
      write(out.bytes(row.key().bytes()), row.row().version()).bytes(row.row().record());
    }
    rows.cutAfter().ifPresent(key -> out.bytes(key.bytes()));
  }

  static void write(ByteWriter out, Call.Moment moment) {
    out.hlc(moment.at()).u8(COVERS.indexOf(moment.covers()));
  }

  private static ByteWriter write(ByteWriter out, Call.Range range) {
    range.homes().write(out.bytes(range.keys().from()).bytes(range.keys().to()));
    return range.keys().isByTuple()
        ? out.u16(range.slots().first()).u16(range.slots().last())
        : out;
  }

  private static void write(ByteWriter out, Call.Prepare prepare) {
    rangeReads(out.raw(prepare.command().encode()), prepare.ranges());
    // The last three fields are written together, or left out if all have their defaults: the owner
    // is the command's own transaction, no row is unchecked, and no time is awaited.
    if (!prepare.owner().equals(prepare.command().id())
        || !prepare.unchecked().isEmpty()
        || prepare.awaited().isAfter(HlcTimestamp.MIN)) {
      prepare.owner().write(out).varint(prepare.unchecked().size());
      prepare.unchecked().forEach((key, time) -> out.bytes(key.bytes()).hlc(time));
      out.hlc(prepare.awaited());
    }
  }

  private static void write(ByteWriter out, Call.Scan scan) {
    write(write(out, scan.range()).u32(scan.rowsMax()), scan.moment());
    // The direction and the limit of bytes are left out if both have their defaults, which the
    // short constructor sets.
    if (!scan.equals(new Call.Scan(scan.range(), scan.rowsMax(), scan.moment()))) {
      out.u8(scan.direction() == ScanDirection.ASCENDING ? 0 : 1).u32(scan.bytesMax());
    }
  }

  private static ByteWriter write(ByteWriter out, Version version) {
    return out.u32(version.homeEpoch()).stamp(version.stamp());
  }

  static Call.Moment moment(ByteReader in) throws FormatException {
    HlcTimestamp at = in.hlc();
    int covers = in.u8();
    if (covers >= COVERS.size()) {
      throw FormatException.malformed("a moment has the kind " + covers);
    }
    return new Call.Moment(at, COVERS.get(covers));
  }

  private static Call.Range range(ByteReader in) throws FormatException {
    StoredKeyRange keys = new StoredKeyRange(in.bytes(), in.bytes());
    return new Call.Range(
        keys, HomesVersion.read(in), keys.isByTuple() ? LockCodec.slots(in) : SlotRange.ALL);
  }

  private static Version version(ByteReader in) throws FormatException {
    return new Version(in.nonNegativeInt("home epoch"), in.stamp());
  }

  private static ByteWriter rangeReads(ByteWriter out, List<Call.RangeRead> reads) {
    out.varint(reads.size());
    reads.forEach(
        read -> write(out, read.range()).u64(read.digest().high()).u64(read.digest().low()));
    return out;
  }

  private static Call.RangeRead rangeRead(ByteReader in) throws FormatException {
    return new Call.RangeRead(range(in), new Digest(in.u64(), in.u64()));
  }
}
