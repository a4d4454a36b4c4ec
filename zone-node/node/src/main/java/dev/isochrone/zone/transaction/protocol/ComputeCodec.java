package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.store.record.Digest;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Encodes the calls and replies of fragments. A <b>fragment</b> is a part of a query's plan that
 * runs at the partitions. A call names the <b>pieces</b> to read, which are ranges of keys in one
 * partition each. The reply has the outputs, and the pieces that are still unread.
 *
 * <p>A call may leave out the fragment's bytes, because nodes keep them under its id for the next
 * pages. A call ends with the homes whose copies it reads only if there are any.
 */
final class ComputeCodec {
  private static final List<Call.Compute.Scope> SCOPES =
      List.of(Call.Compute.Scope.PAGE, Call.Compute.Scope.ROUND, Call.Compute.Scope.ROUNDS);

  private ComputeCodec() {}

  static void write(ByteWriter out, Call.FragmentId id) {
    id.transaction().write(out).u32(id.number());
  }

  static Call.FragmentId readId(ByteReader in) throws FormatException {
    return new Call.FragmentId(TransactionId.read(in), in.u32());
  }

  static void write(ByteWriter out, Call.Compute call) {
    Call.Job job = call.job();
    write(out, job.id());
    list(job.homes().write(out), job.colocated(), out::u32);
    out.varint(job.rowsMax());
    list(out, call.fragment().stream().toList(), out::bytes);
    pieces(out, call.pieces());
    CallCodec.write(out, call.moment());
    out.u8(call.needsDigests() ? 1 : 0).u8(SCOPES.indexOf(call.scope()));
    if (job.readsCopies()) {
      list(out, job.copied(), out::origin);
    }
  }

  static Call readCall(ByteReader in) throws FormatException {
    Call.FragmentId id = readId(in);
    HomesVersion homes = HomesVersion.read(in);
    List<Integer> colocated = in.list(4, ByteReader::u32);
    long rowsMax = in.varint();
    Optional<Bytes> fragment = in.list(1, ByteReader::bytes).stream().findAny();
    List<Piece> pieces = in.list(1, ComputeCodec::piece);
    Call.Moment moment = CallCodec.moment(in);
    boolean needsDigests = in.u8() != 0;
    Call.Compute.Scope scope = scope(in.u8());
    List<Origin> copied = in.remaining() == 0 ? List.of() : in.list(1, ByteReader::origin);
    return new Call.Compute(
        new Call.Job(id, homes, colocated, rowsMax, copied),
        fragment,
        pieces,
        moment,
        needsDigests,
        scope);
  }

  private static Call.Compute.Scope scope(int number) throws FormatException {
    if (number >= SCOPES.size()) {
      throw FormatException.malformed("a call has the scope " + number);
    }
    return SCOPES.get(number);
  }

  static void write(ByteWriter out, Reply.Computed reply) {
    reply.confirmed().write(out.hlc(reply.at()).hlc(reply.since()));
    list(
        out.varint(reply.rowsRead()),
        reply.covered(),
        each ->
            keys(out.u16(each.first().number()), each.keys())
                .u64(each.digest().high())
                .u64(each.digest().low()));
    pieces(out, reply.rest());
    list(out, reply.outputs(), out::bytes);
  }

  static Reply readReply(ByteReader in) throws FormatException {
    return new Reply.Computed(
        in.hlc(),
        in.hlc(),
        Confirmed.read(in),
        in.varint(),
        in.list(
            1,
            same ->
                new Reply.Covered(new Slot(slot(in)), keys(in), new Digest(in.u64(), in.u64()))),
        in.list(1, ComputeCodec::piece),
        in.list(1, ByteReader::bytes));
  }

  private static void pieces(ByteWriter out, List<Piece> pieces) {
    list(
        out,
        pieces,
        piece ->
            keys(
                    out.u16(piece.partition())
                        .u16(piece.slots().first())
                        .u16(piece.slots().size() - 1),
                    piece.keys())
                .varint(piece.skip()));
  }

  private static Piece piece(ByteReader in) throws FormatException {
    int partition = in.u16();
    int first = slot(in);
    return new Piece(
        partition,
        new SlotRange(first, Math.min(first + in.u16(), Slot.LAST.number())),
        keys(in),
        in.varint());
  }

  private static int slot(ByteReader in) throws FormatException {
    int number = in.u16();
    if (number >= Slot.COUNT) {
      throw FormatException.malformed("the slot is out of range");
    }
    return number;
  }

  private static ByteWriter keys(ByteWriter out, StoredKeyRange keys) {
    return out.bytes(keys.from()).bytes(keys.to());
  }

  private static StoredKeyRange keys(ByteReader in) throws FormatException {
    return new StoredKeyRange(in.bytes(), in.bytes());
  }

  private static <T> void list(ByteWriter out, List<T> elements, Consumer<T> write) {
    out.varint(elements.size());
    elements.forEach(write);
  }
}
