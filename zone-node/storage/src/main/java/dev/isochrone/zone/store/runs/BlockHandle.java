package dev.isochrone.zone.store.runs;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import java.nio.ByteBuffer;

/**
 * The place of a block in the file of a run, in bytes. The file's index points to blocks with such
 * handles.
 */
record BlockHandle(long offset, int length) {
  private static final int BYTES = Long.BYTES + Integer.BYTES;

  /** Encodes the value of an entry that points to blocks. */
  static Bytes encode(BlockHandle... handles) {
    ByteWriter out = new ByteWriter(BYTES * handles.length);
    for (BlockHandle handle : handles) {
      out.u64(handle.offset).u32(handle.length);
    }
    return out.toBytes();
  }

  /** Reads one of the handles that {@code encode} has written; the first has the position 0. */
  static BlockHandle decode(Bytes handles, int position) {
    ByteBuffer in = ByteBuffer.wrap(handles.shared()).position(BYTES * position);
    return new BlockHandle(in.getLong(), in.getInt());
  }

  long end() {
    return offset + length;
  }
}
