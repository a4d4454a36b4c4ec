package dev.isochrone.zone.store.memory;

import dev.isochrone.model.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Memory in a few large arrays, which is allocated piece by piece and released only as a whole. An
 * address is the number of an array and an offset, so adding to it moves within a piece. No piece
 * has the address 0. Not thread-safe.
 */
final class Arena {
  private static final int FIRST_CHUNK_BYTES = 4 << 10;

  /**
   * With its header, such an array fills one region of G1 in a heap of 1 GB, and is never copied.
   */
  private static final int CHUNK_BYTES_MAX = (1 << 20) - 64;

  /**
   * Larger pieces get their own array, so that at most an eighth of a full-sized one stays unused.
   */
  private static final int SHARED_BYTES_MAX = CHUNK_BYTES_MAX / 8;

  /** The arrays by their numbers. Number 0 stays unused, so that no address is 0. */
  private ByteBuffer[] chunks = new ByteBuffer[8];

  private int chunkCount = 1;
  private int nextChunkBytes = FIRST_CHUNK_BYTES;

  /**
   * The address of the free end of the array that small pieces share; {@code remaining} is its
   * length.
   */
  private long next;

  private int remaining;
  private long allocatedBytes;

  /** Returns the address of a new piece, which is filled with zeros. */
  long allocate(int length) {
    allocatedBytes += length;
    if (length > SHARED_BYTES_MAX) {
      return addChunk(length);
    }
    if (length > remaining) {
      remaining = Math.max(length, nextChunkBytes);
      next = addChunk(remaining);
      nextChunkBytes = Math.min(2 * remaining, CHUNK_BYTES_MAX);
    }
    long address = next;
    next += length;
    remaining -= length;
    return address;
  }

  private long addChunk(int length) {
    if (chunkCount == chunks.length) {
      chunks = Arrays.copyOf(chunks, 2 * chunkCount);
    }
    chunks[chunkCount] = ByteBuffer.allocate(length);
    return (long) chunkCount++ << Integer.SIZE;
  }

  /** The size of all pieces. */
  long allocatedBytes() {
    return allocatedBytes;
  }

  int getInt(long address) {
    return chunk(address).getInt((int) address);
  }

  void putInt(long address, int value) {
    chunk(address).putInt((int) address, value);
  }

  long getLong(long address) {
    return chunk(address).getLong((int) address);
  }

  void putLong(long address, long value) {
    chunk(address).putLong((int) address, value);
  }

  /** Returns a copy. */
  Bytes getBytes(long address, int length) {
    int from = (int) address;
    return Bytes.wrap(Arrays.copyOfRange(chunk(address).array(), from, from + length));
  }

  void putBytes(long address, Bytes value) {
    System.arraycopy(value.shared(), 0, chunk(address).array(), (int) address, value.length());
  }

  /** Compares the bytes at this address with others, in the order of {@link Bytes}. */
  int compare(long address, int length, Bytes other) {
    int from = (int) address;
    return Arrays.compareUnsigned(
        chunk(address).array(), from, from + length, other.shared(), 0, other.length());
  }

  private ByteBuffer chunk(long address) {
    return chunks[(int) (address >>> Integer.SIZE)];
  }
}
