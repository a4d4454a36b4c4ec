package dev.isochrone.chaos.world.machine;

import java.io.Closeable;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;

/** Stands in for {@code RandomAccessFile}. Like that one, it works in an interrupted thread. */
public final class SeekableFile implements Closeable {
  private final boolean isInterrupted;
  private final FileChannel channel;

  public SeekableFile(File file, String mode) throws IOException {
    channel =
        mode.equals("r")
            ? FileChannel.open(file.toPath())
            : FileChannel.open(file.toPath(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    isInterrupted = Thread.interrupted();
  }

  public void seek(long position) throws IOException {
    channel.position(position);
  }

  public void readFully(byte[] into) throws IOException {
    if (into.length > 0 && channel.read(ByteBuffer.wrap(into)) < into.length) {
      throw new EOFException();
    }
  }

  public void write(byte[] content) throws IOException {
    channel.write(ByteBuffer.wrap(content));
  }

  @Override
  public void close() throws IOException {
    channel.close();
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
