package dev.isochrone.server.directory;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.Difference;
import dev.isochrone.api.internal.v1.DifferencePart;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Describes bytes by their difference from earlier ones. It knows nothing of what they mean, so a
 * new field of the directory needs no code here. Pure.
 */
final class Differences {
  /** A shorter range that both have is sent again. */
  private static final int BLOCK_BYTES = 64;

  private Differences() {}

  static ByteString digest(ByteString bytes) {
    return ByteString.copyFrom(Hashing.sha256().hashBytes(bytes.asReadOnlyByteBuffer()).asBytes());
  }

  /**
   * Finds blocks of the earlier bytes at any position of the later ones, and extends each match.
   * The result is a list of parts. Each part has new bytes, followed by a range to copy from the
   * earlier bytes. A digest of the later bytes lets the receiver verify them.
   *
   * @param whole has the later bytes, and their digest
   */
  static Difference between(ByteString earlier, ReceivedDirectory whole) {
    ByteString later = whole.bytes();
    ByteBuffer from = earlier.asReadOnlyByteBuffer().slice();
    ByteBuffer to = later.asReadOnlyByteBuffer().slice();
    Map<ByteBuffer, Integer> blocks = new HashMap<>();
    for (int offset = 0; offset + BLOCK_BYTES <= from.limit(); offset += BLOCK_BYTES) {
      blocks.putIfAbsent(from.slice(offset, BLOCK_BYTES), offset);
    }

    Difference.Builder difference = Difference.newBuilder().setDigest(whole.digest());
    int described = 0;
    int position = 0;
    while (position + BLOCK_BYTES <= to.limit()) {
      Integer offset = blocks.get(to.slice(position, BLOCK_BYTES));
      if (offset == null) {
        position++;
        continue;
      }
      int length =
          commonPrefix(
              from.slice(offset, from.limit() - offset), to.slice(position, to.limit() - position));
      difference
          .addPartBuilder()
          .setAdded(later.substring(described, position))
          .setOffset(offset)
          .setLength(length);
      position += length;
      described = position;
    }
    difference.addPartBuilder().setAdded(later.substring(described));
    return difference.build();
  }

  private static int commonPrefix(ByteBuffer one, ByteBuffer other) {
    int mismatch = one.mismatch(other);
    return mismatch < 0 ? one.limit() : mismatch;
  }

  /** The later bytes; empty if the difference was made from other ones. */
  static Optional<ByteString> apply(ByteString earlier, Difference difference) {
    ByteArrayOutputStream later = new ByteArrayOutputStream(earlier.size());
    for (DifferencePart part : difference.getPartList()) {
      int offset = part.getOffset();
      if (offset < 0 || part.getLength() < 0 || part.getLength() > earlier.size() - offset) {
        return Optional.empty();
      }
      later.writeBytes(part.getAdded().toByteArray());
      later.writeBytes(earlier.substring(offset, offset + part.getLength()).toByteArray());
    }
    return Optional.of(ByteString.copyFrom(later.toByteArray()))
        .filter(bytes -> digest(bytes).equals(difference.getDigest()));
  }
}
