package dev.isochrone.zone.store.runs;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import dev.isochrone.server.Connections;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads parts of files, and keeps a bounded number of them open. Thread-safe. */
public final class OpenFiles {
  public static final OpenFiles OF_PROCESS = new OpenFiles(Connections.cachedFilesMax());

  private final Cache<Path, FileChannel> channels;

  OpenFiles(int filesMax) {
    channels =
        Caffeine.newBuilder()
            .maximumSize(filesMax)
            .executor(Runnable::run)
            .removalListener(OpenFiles::onRemoved)
            .build();
  }

  /** Reads a block into the beginning of an array, also in an interrupted thread. */
  ByteBuffer read(Path file, BlockHandle block, byte[] into) throws IOException {
    ByteBuffer content = ByteBuffer.wrap(into, 0, block.length());
    boolean isInterrupted = false;
    try {
      while (content.hasRemaining()) {
        isInterrupted |= Thread.interrupted();
        FileChannel channel = channels.get(file, OpenFiles::open);
        try {
          if (channel.read(content, block.offset() + content.position()) < 0) {
            throw new EOFException(file + " ends before byte " + block.end());
          }
        } catch (
            ClosedChannelException e) { // It was evicted, or one of its readers was interrupted.
          channels.asMap().remove(file, channel);
        }
      }
      return content.flip();
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Closes a file, or all files in a directory. */
  void close(Path tree) {
    channels.asMap().keySet().removeIf(file -> file.startsWith(tree));
  }

  private static FileChannel open(Path file) {
    try {
      return FileChannel.open(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void onRemoved(
      @Nullable Path file, @Nullable FileChannel channel, RemovalCause cause) {
    try {
      Objects.requireNonNull(channel).close();
    } catch (IOException e) {
      throw new UncheckedIOException("could not close " + file + " (" + cause + ")", e);
    }
  }
}
