package dev.isochrone.importer.format;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A stream whose rest can be read ahead in constant memory. A <b>fork</b> is a second reader that
 * starts at the present position, and does not consume the input.
 *
 * <p>For a fork, a file is opened again. A pipe is copied to a temporary file at the first fork;
 * that file has no name, so it vanishes with the process.
 */
public final class ForkableInput implements Closeable {
  private static final long COPY_BYTES_MAX = 1L << 30;

  /** Opens the same content again, at its beginning. */
  public interface Opener {
    InputStream open() throws IOException;
  }

  private volatile InputStream in;
  private Optional<Opener> opener;
  private long position;

  public ForkableInput(InputStream in, Optional<Opener> opener) {
    this.in = in;
    this.opener = opener;
  }

  /** Reads into the buffer from this offset; returns the number of bytes, 0 at the end. */
  int read(byte[] buffer, int offset) throws IOException {
    int count = Math.max(0, in.read(buffer, offset, buffer.length - offset));
    position += count;
    return count;
  }

  /** Returns a second reader of the rest. Close it before reading on from this input. */
  ForkableInput fork() throws IOException {
    if (opener.isEmpty()) {
      spool();
    }
    ForkableInput fork = new ForkableInput(opener.orElseThrow().open(), opener);
    fork.in.skipNBytes(position);
    fork.position = position;
    return fork;
  }

  private void spool() throws IOException {
    try (InputStream pipe = in) {
      Path path = Files.createTempFile("isochrone-import", null);
      FileChannel copy = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
      in = Channels.newInputStream(copy);
      OutputStream out = Channels.newOutputStream(copy);
      for (byte[] part = pipe.readNBytes(1 << 16);
          part.length > 0;
          part = pipe.readNBytes(1 << 16)) {
        out.write(part);
        if (copy.position() > COPY_BYTES_MAX) {
          throw new IOException("it exceeds 1 GiB");
        }
      }
      copy.position(0);
      position = 0;
      opener = Optional.of(() -> fromStart(copy));
    } catch (IOException e) {
      throw new IOException(
          "can't copy the input to a temporary file ("
              + e.getMessage()
              + "); import a file, or give the options that apply: --encoding, --date-order, --decimal-comma, --delimiter",
          e);
    }
  }

  /**
   * Reads the temporary file from its start. A fork shares the channel with its parent, so closing
   * the stream only puts the channel back to the parent's position.
   */
  private static InputStream fromStart(FileChannel copy) throws IOException {
    long waitsAt = copy.position();
    return new FilterInputStream(Channels.newInputStream(copy.position(0))) {
      @Override
      public void close() throws IOException {
        copy.position(waitsAt);
      }
    };
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
