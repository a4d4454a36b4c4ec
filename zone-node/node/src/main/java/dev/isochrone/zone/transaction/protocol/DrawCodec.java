package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.request.ValuePool;

/**
 * Encodes the call by which a node takes, or <b>draws</b>, values of a SQL sequence, and the reply.
 * The leader of the sequence's counter row keeps a pool of reserved values in memory. A draw can
 * first offer further reserved values to that pool, and then takes up to {@code count} values from
 * it.
 */
final class DrawCodec {
  private DrawCodec() {}

  static void write(ByteWriter out, Call.Draw call) {
    ValuePool.Draw draw = call.draw();
    out.bytes(call.counter().bytes()).u64(draw.epoch()).u32(draw.count()).u64(draw.pool());
    out.varint(draw.offer().size());
    draw.offer().forEach(out::u64);
  }

  static void write(ByteWriter out, ValuePool.Drawn drawn) {
    out.u64(drawn.pool()).u64(drawn.previous()).varint(drawn.values().size());
    drawn.values().forEach(out::u64);
  }

  static Call readCall(ByteReader in) throws FormatException {
    return new Call.Draw(
        CallCodec.key(in),
        new ValuePool.Draw(
            in.u64(), in.nonNegativeInt("count"), in.u64(), in.list(Long.BYTES, ByteReader::u64)));
  }

  static Reply readReply(ByteReader in) throws FormatException {
    return new Reply.Drawn(
        new ValuePool.Drawn(in.u64(), in.u64(), in.list(Long.BYTES, ByteReader::u64)));
  }
}
