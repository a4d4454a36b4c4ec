package dev.isochrone.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.isochrone.sql.type.Encoding;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Optional;

/**
 * Converts the data of a {@code COPY FROM} to UTF-8. That precedes the search for delimiters,
 * because the second byte of a character in Shift JIS can look like one.
 */
final class CopyTranscoder {
  private static final int CHUNK_CHARACTERS = 8 << 10;

  private final Client client;
  private final Encoding encoding;
  private final CharsetDecoder decoder;
  private final CharBuffer text = CharBuffer.allocate(CHUNK_CHARACTERS);
  private ByteBuffer pending = ByteBuffer.allocate(0);

  CopyTranscoder(Client client, Encoding encoding) {
    this.client = client;
    this.encoding = encoding;
    this.decoder = encoding.charset().newDecoder();
  }

  /**
   * The next bytes; empty at the end. It returns all that precedes an invalid byte before it
   * throws, so the error names the right line.
   */
  Optional<byte[]> read() {
    while (true) {
      CoderResult result = decoder.decode(pending, text.clear(), /* endOfInput= */ false);
      if (text.position() > 0) {
        return Optional.of(text.flip().toString().getBytes(UTF_8));
      }
      byte[] next = result.isError() ? null : client.readCopyData().orElse(null);
      if (next != null) {
        pending =
            ByteBuffer.allocate(pending.remaining() + next.length).put(pending).put(next).flip();
      } else if (pending.hasRemaining()) {
        throw encoding.invalidBytes();
      } else {
        return Optional.empty();
      }
    }
  }
}
