package dev.isochrone.chaos.world.machine;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the JDK's methods that sync files or ask for free space. All others work on the
 * paths of a {@link Disk} as they are.
 */
public final class FileCalls {
  private FileCalls() {}

  private static Disk disk() {
    return Program.current().disk();
  }

  public static FileChannel open(Path path, OpenOption... options) throws IOException {
    return open(path, Set.of(options));
  }

  /** Jimfs opens no directories, so their channels are those of an empty file. */
  public static FileChannel open(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    FileChannel channel =
        Files.isDirectory(path)
            ? FileChannel.open(
                disk().path("/directory"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)
            : FileChannel.open(path, options, attributes);
    disk().onOpened(channel, path);
    return channel;
  }

  public static void force(FileChannel channel, boolean withMetadata) throws IOException {
    channel.force(withMetadata);
    disk().sync(disk().pathOf(channel));
  }

  public static Path write(Path file, byte[] content, OpenOption... options) throws IOException {
    Files.write(file, content, options);
    if (!Collections.disjoint(
        List.of(options), List.of(StandardOpenOption.SYNC, StandardOpenOption.DSYNC))) {
      disk().sync(file);
    }
    return file;
  }

  public static Path writeString(Path file, CharSequence text, OpenOption... options)
      throws IOException {
    return write(file, text.toString().getBytes(StandardCharsets.UTF_8), options);
  }

  public static Path pathOf(String first, String... more) {
    return disk().path(first).resolve(String.join("/", more));
  }

  public static File toFile(Path path) {
    return new DiskFile(path, disk());
  }

  public static FileStore getFileStore(Path unusedPath) {
    return new Space(disk());
  }

  /** Has the methods of {@code File} that servers call. */
  static final class DiskFile extends File {
    private final Path path;
    private final Disk disk;

    private DiskFile(Path path, Disk disk) {
      super("/simulated" + path);
      this.path = path;
      this.disk = disk;
    }

    @Override
    public Path toPath() {
      return path;
    }

    @Override
    public long length() {
      try {
        return Files.size(path);
      } catch (IOException e) {
        return 0;
      }
    }

    @Override
    public long getTotalSpace() {
      return Disk.TOTAL_BYTES;
    }

    @Override
    public long getFreeSpace() {
      return disk.freeBytes();
    }

    @Override
    public long getUsableSpace() {
      return disk.freeBytes();
    }

    @Override
    public void deleteOnExit() {}
  }

  private static final class Space extends FileStore {
    private final Disk disk;

    Space(Disk disk) {
      this.disk = disk;
    }

    @Override
    public String name() {
      return "disk";
    }

    @Override
    public String type() {
      return "simulated";
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }

    @Override
    public long getTotalSpace() {
      return Disk.TOTAL_BYTES;
    }

    @Override
    public long getUsableSpace() {
      return disk.freeBytes();
    }

    @Override
    public long getUnallocatedSpace() {
      return disk.freeBytes();
    }

    @Override
    public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
      return false;
    }

    @Override
    public boolean supportsFileAttributeView(String name) {
      return false;
    }

    @Override
    public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
      return null;
    }

    @Override
    public Object getAttribute(String attribute) {
      throw new UnsupportedOperationException(attribute);
    }
  }
}
