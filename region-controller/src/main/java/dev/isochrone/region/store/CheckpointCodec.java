package dev.isochrone.region.store;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;

/**
 * Encodes the checkpoint of one of a controller's two directories, the global one or its region's:
 * the state, and the log position that it includes. The stored {@code kind} says which directory it
 * is, so that the two can't be confused.
 */
final class CheckpointCodec<S> implements Codec<DirectoryCheckpoint<S>> {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("directory checkpoint", 1);

  private final int kind;
  private final Codec<S> states;

  CheckpointCodec(DirectoryType<?, S> type) {
    this.kind = type.kind();
    this.states = type.states();
  }

  @Override
  public Bytes encode(DirectoryCheckpoint<S> checkpoint) {
    return FORMAT.encode(out ->
        out.u8(kind)
            .u64(checkpoint.position().term())
            .u64(checkpoint.position().index())
            .bytes(states.encode(checkpoint.state())));
  }

  @Override
  public DirectoryCheckpoint<S> decode(Bytes bytes) throws FormatException {
    ByteReader in = FORMAT.decode(bytes);
    int actualKind = in.u8();
    if (actualKind != kind) {
      throw FormatException.malformed(
          FORMAT.name() + " of kind " + actualKind + " instead of " + kind);
    }
    LogPosition position = new LogPosition(in.nonNegativeLong("term"), in.nonNegativeLong("index"));
    Bytes state = in.bytes();
    in.checkEnd(FORMAT.name());
    return new DirectoryCheckpoint<>(position, states.decode(state));
  }
}
