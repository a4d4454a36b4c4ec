package dev.isochrone.zone.partition.rows;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.row.RecordCodec;

/**
 * A 64-bit hash of a write's content, used to recognise retries. It does not depend on the rule
 * that routed the write. Two different writes have the same hash with a probability of 2^-64. The
 * hash is stored with the results of sessions, so it must not change between releases.
 */
public final class WriteFingerprint {

  /** Marks the causal context of a row's write in the hashed bytes. */
  private static final int CONTEXT = 3;

  private static final int ROW_OVERHEAD_BYTES = 32;

  private WriteFingerprint() {}

  public static long of(RowCommand.Write write) {
    int size = 0;
    for (Mutation mutation : write.mutations()) {
      size += ROW_OVERHEAD_BYTES + mutation.key().bytes().length();
      size += mutation.document().isPresent() ? mutation.document().get().length() : 0;
    }
    ByteWriter out = new ByteWriter(size);
    for (Mutation mutation : write.mutations()) {
      out.u8(MutationCodec.kind(mutation));
      MutationCodec.condition(out, mutation.condition());
      out.bytes(mutation.key().bytes());
      out.bytes(mutation.document().orElse(Bytes.EMPTY));
      mutation
          .context()
          .ifPresent(causalContext -> RecordCodec.context(out.u8(CONTEXT), causalContext));
    }
    return out.withBytes(Murmur3::of).high();
  }
}
