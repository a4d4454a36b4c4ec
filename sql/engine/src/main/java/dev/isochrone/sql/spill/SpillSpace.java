package dev.isochrone.sql.spill;

import com.google.common.math.LongMath;
import dev.isochrone.sql.error.SqlState;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The directory for the temporary files of a node's statements and transactions, and their quota.
 * These files take the rows that don't fit in memory, for example those of a large sort.
 * Thread-safe.
 */
public final class SpillSpace {
  /** The files leave half of the free space to tables and logs. */
  private static final int SHARE = 2;

  private final Path directory;
  private final LongSupplier freeBytes;
  private final LongSupplier roomBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final LongAdder writtenBytes = new LongAdder();
  private final LongAdder readBytes = new LongAdder();

  /** Creates a space that takes the free bytes from the directory's file system. */
  public SpillSpace(Path directory) {
    this(directory, directory.toFile()::getUsableSpace);
  }

  public SpillSpace(Path directory, LongSupplier freeBytes) {
    this(directory, freeBytes, freeBytes);
  }

  /**
   * Creates a space for a node that refuses writes before its disk is full.
   *
   * @param roomBytes how much more the disk takes until the node refuses writes; negative beyond
   *     that point
   */
  public SpillSpace(Path directory, LongSupplier freeBytes, LongSupplier roomBytes) {
    this.directory = directory;
    this.freeBytes = freeBytes;
    this.roomBytes = roomBytes;
  }

  /** The size of all open files. */
  public long usedBytes() {
    return usedBytes.get();
  }

  /** The bytes that were written to all files so far, including the files that are gone. */
  public long writtenBytes() {
    return writtenBytes.sum();
  }

  /** What has been read from them so far. */
  public long readBytes() {
    return readBytes.sum();
  }

  void onRead(long bytes) {
    readBytes.add(bytes);
  }

  Path directory() {
    return directory;
  }

  /**
   * Reserves more bytes for a file of {@code fileBytes}, or throws. A file may grow only while the
   * free quota stays at least as large as the file, so that one file can't take all.
   */
  void reserve(long fileBytes, long bytes) {
    long used = usedBytes.addAndGet(bytes);
    if (used + fileBytes + bytes > quota(used - bytes)) {
      release(bytes);
      throw SqlState.CONFIGURATION_LIMIT_EXCEEDED
          .error("the temporary files of this node exceed their share of its free disk space")
          .withHint(
              "Read fewer rows or columns, use another node, or give this one a larger disk.");
    }
    writtenBytes.add(bytes);
  }

  /**
   * Half of the room that the disk would have without the temporary files. If there is none, it is
   * half of the free space instead, because a node that refuses writes must still sort and delete
   * rows.
   */
  private long quota(long used) {
    long room = LongMath.saturatedAdd(roomBytes.getAsLong(), used);
    return (room > 0 ? room : freeBytes.getAsLong() + used) / SHARE;
  }

  void release(long bytes) {
    usedBytes.addAndGet(-bytes);
  }
}
