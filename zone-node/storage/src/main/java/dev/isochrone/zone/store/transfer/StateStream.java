package dev.isochrone.zone.store.transfer;

import dev.isochrone.model.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;

/**
 * Presents a <b>state</b>, the encoded snapshot of a store that another replica installs, as one
 * stream. {@code StatePieces} produces the state piece by piece, and this class asks for the next
 * piece only when the last one is read.
 */
final class StateStream extends InputStream {
  private final StatePieces pieces;
  private byte[] chunk = {};
  private int next;

  StateStream(StatePieces pieces) {
    this.pieces = pieces;
  }

  @Override
  public int read() throws IOException {
    return hasMore() ? Byte.toUnsignedInt(chunk[next++]) : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!hasMore()) {
      return -1;
    }
    int n = Math.min(length, chunk.length - next);
    System.arraycopy(chunk, next, into, offset, n);
    next += n;
    return n;
  }

  private boolean hasMore() throws IOException {
    if (next == chunk.length) {
      chunk = pieces.next().map(StatePieces.Piece::content).orElse(Bytes.EMPTY).shared();
      next = 0;
    }
    return next < chunk.length;
  }
}
