package dev.isochrone.zone.disk;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the usage of a disk. */
@FunctionalInterface
public interface DiskSpace {
  /** The used fraction, from 0 to 1. */
  double usedFraction() throws IOException;

  /**
   * The usage of the file store that contains the path, which must exist. Calculated as {@code df}
   * does: space that this process can't use, such as reserved blocks, is ignored.
   */
  static DiskSpace of(Path path) {
    return () -> {
      FileStore store = Files.getFileStore(path);
      long used = store.getTotalSpace() - store.getUnallocatedSpace();
      long available = used + store.getUsableSpace();
      // A file store without a size has no known limit.
      return available <= 0 ? 0 : (double) used / available;
    };
  }

  /**
   * How many more bytes the file store of a path can take until this fraction of it is used.
   * Negative if more is used already, and {@code Long.MAX_VALUE} if the size is unknown.
   */
  static long bytesBelow(Path path, double fraction) {
    File disk = path.toFile();
    long used = disk.getTotalSpace() - disk.getFreeSpace();
    long available = used + disk.getUsableSpace();
    return available <= 0 ? Long.MAX_VALUE : (long) (fraction * available) - used;
  }
}
