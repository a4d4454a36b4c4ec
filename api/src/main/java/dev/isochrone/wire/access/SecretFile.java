package dev.isochrone.wire.access;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads a password or token from a file or a pipe, however an editor or a shell has written it. */
public final class SecretFile {
  /** A token must fit into the headers of a call. */
  private static final int BYTES_MAX = 24 << 10;

  private SecretFile() {}

  /**
   * Returns the only line that is not empty.
   *
   * @param name of the source, for messages
   * @throws IOException there is no such line; the message never quotes the content
   */
  public static String read(InputStream in, String name) throws IOException {
    byte[] bytes = in.readNBytes(BYTES_MAX + 1);
    if (bytes.length > BYTES_MAX) {
      throw new IOException(name + " is too large for a password or token");
    }
    String text = decode(bytes);
    if (text.indexOf('\uFFFD') >= 0 || text.indexOf(0) >= 0) {
      throw new IOException(name + " has an unknown encoding; save it as UTF-8");
    }
    List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
    if (lines.size() != 1) {
      throw new IOException(
          name + " must have one line with the password or token, but has " + lines.size());
    }
    return lines.get(0);
  }

  /** Decodes UTF-8, or UTF-16 with a byte order mark, and drops the mark. */
  public static String decode(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
    String text =
        new String(
            bytes,
            mark == 0xFFFE || mark == 0xFEFF ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
