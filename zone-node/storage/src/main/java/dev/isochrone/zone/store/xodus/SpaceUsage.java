package dev.isochrone.zone.store.xodus;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.Set;
import jetbrains.exodus.core.execution.RunnableJob;
import jetbrains.exodus.env.EnvironmentConfig;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.log.Log;
import jetbrains.exodus.log.LogUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks how much of each of a Xodus environment's files is in use, and stores that in a small text
 * file, the <b>record</b>, for the next start. The cleaner, Xodus' garbage collector, needs these
 * numbers. Xodus itself stores them rarely, and discards them if a file was added since. It must
 * then <b>count</b> them, by reading the complete environment.
 *
 * <p>The record is not synced: it matters only if the files survive, as after a process crash. It
 * may be a few files behind. The cleaner takes files that are missing from the record as unused,
 * and cleans them first. It still copies their live data.
 *
 * <p>Xodus 2.0.1 goes on taking about an eighth of the deleted bytes as used. So a store is counted
 * again each time it has shrunk by half, which reads less than was deleted.
 */
final class SpaceUsage {
  static final String FILE = "usage";

  private static final Logger LOG = LoggerFactory.getLogger(SpaceUsage.class);

  /** Marks a complete record. Xodus reads numbers up to here. */
  private static final String END = "end";

  /**
   * A record that lacks more than this many files is ignored, because cleaning them could take
   * longer than counting again. Two flushes write fewer files than this.
   */
  private static final int UNLISTED_MAX = 64;

  /** The free space that Xodus reports for a file that it has not counted. */
  private static final long UNKNOWN = Long.MAX_VALUE;

  /** A smaller store is not counted again. */
  static final long RECOUNTED_BYTES_MIN = 8L << 20;

  private final EnvironmentImpl environment;
  private final Path file;

  /** Whether Xodus knows the usage. Until then, the record of the previous run stays. */
  private volatile boolean isKnown;

  /**
   * The usage before the latest repeated count; {@code Long.MAX_VALUE} if there was none. It stands
   * in during that count, for which Xodus forgets all that it knew.
   */
  private volatile long bytesBeforeCount;

  /** The end of the log at the latest repeated count; 0 if there was none. */
  private volatile long countedUpTo;

  /** The greatest usage since the store last shrank by half. Only for the engine's writer. */
  private long peakBytes;

  SpaceUsage(EnvironmentImpl environment) {
    this.environment = environment;
    this.file = Path.of(environment.getLocation()).resolve(FILE);
    onCountStarted();
  }

  /** Makes Xodus use the record of this directory, if there is a valid one. */
  static void configure(EnvironmentConfig settings, Path directory) throws IOException {
    Path record = directory.resolve(FILE);
    // Without a delay, so that Xodus knows the usage before the first write.
    if (LogUtil.listFileAddresses(directory.toFile()).isEmpty()) {
      settings.setGcStartIn(0);
    } else if (isValid(record, directory)) {
      settings.setGcUtilizationFromFile(record.toString()).setGcStartIn(0);
    }
  }

  private static boolean isValid(Path record, Path directory) throws IOException {
    Set<Long> listed = new HashSet<>();
    boolean isComplete = false;
    try {
      for (String line : Files.readAllLines(record)) {
        isComplete = line.equals(END);
        if (!isComplete) {
          listed.add(Long.parseLong(line.substring(0, line.indexOf(' '))));
        }
      }
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException | RuntimeException e) { // not text, or not a number
      LOG.warn("{} is damaged; the space in use is counted again", record, e);
      return false;
    }
    int unlisted = 0;
    for (long address : LogUtil.listFileAddresses(directory.toFile()).toArray()) {
      unlisted += listed.contains(address) ? 0 : 1;
    }
    return isComplete && unlisted <= UNLISTED_MAX;
  }

  /**
   * Marks the usage as unknown until Xodus has counted it, and then wakes the cleaner. Call it
   * after Xodus has queued its count. Does not block.
   */
  void onCountStarted() {
    peakBytes = 0;
    awaitCount(Long.MAX_VALUE);
  }

  /**
   * Marks the usage as unknown until the count that Xodus has queued is over. Xodus counts in a job
   * of the cleaner's thread, not before the cleaner's start. So this method queues a job of its own
   * there, which runs after the count, and marks the usage as known.
   *
   * @param bytesMeanwhile the upper limit for {@code bytes} during the count
   */
  private void awaitCount(long bytesMeanwhile) {
    bytesBeforeCount = bytesMeanwhile;
    isKnown = false;
    if (!environment.getEnvironmentConfig().isGcEnabled()) {
      return; // Xodus never counts, and the job would keep the closed environment in memory.
    }
    long start = environment.getCreated() + environment.getEnvironmentConfig().getGcStartIn();
    var _ =
        environment
            .getGC()
            .getCleanerJobProcessor()
            .queueAt(
                new RunnableJob(() -> {
                  isKnown = true;
                  wakeCleaner();
                }),
                start);
  }

  /**
   * The bytes in use. For a file whose free space is {@code UNKNOWN}, there are three cases:
   *
   * <ul>
   *   <li>During a count, the file is taken as fully used. The sum is then limited to {@code
   *       bytesBeforeCount}, so that a repeated count does not make the store seem to grow.
   *   <li>After a repeated count, the file is taken as empty, because a count names only the files
   *       with live data.
   *   <li>Otherwise Xodus has not counted the file yet, and it is taken as fully used.
   * </ul>
   */
  long bytes() {
    Log log = environment.getLog();
    boolean isCounting = !isKnown;
    boolean areUnknownEmpty = !isCounting && bytesBeforeCount != Long.MAX_VALUE;
    long used = 0;
    for (long address : log.getAllFileAddresses()) {
      long free = freeBytes(address);
      if (free != UNKNOWN) {
        used += log.getFileSize(address) - free;
      } else if (!areUnknownEmpty) {
        used += log.getFileSize(address);
      }
    }
    return Math.max(0, isCounting ? Math.min(used, bytesBeforeCount) : used);
  }

  /**
   * The free bytes of the file that begins at this address of Xodus' log. A count takes the
   * unwritten rest of the last file as free, and Xodus never corrects that when it writes there. So
   * for the file in which the log ended at the count ({@code countedUpTo}), this subtracts that
   * rest.
   */
  private long freeBytes(long file) {
    long free = environment.getGC().getFileFreeBytes(file);
    long end = file + environment.getLog().getFileLengthBound();
    long counted = countedUpTo;
    return free != UNKNOWN && file < counted && counted < end
        ? Math.max(0, free - (end - counted))
        : free;
  }

  /** Whether the cleaner has work. */
  boolean needsCleaning() {
    return environment.getGC().getUtilizationProfile().totalUtilizationPercent()
        < environment.getEnvironmentConfig().getGcMinUtilization();
  }

  /** Whether the cleaner has much work. */
  boolean isCleanerFarBehind() {
    Log log = environment.getLog();
    return CleaningThreshold.isFarBehind(
        bytes(), log.getNumberOfFiles() * log.getFileLengthBound());
  }

  /** Replaces the record and lets the cleaner look for work, or begins a count. */
  void onWritten() {
    if (!isKnown) {
      return;
    }
    long bytes = bytes();
    boolean hasHalved = bytes < peakBytes / 2;
    peakBytes = hasHalved ? bytes : Math.max(peakBytes, bytes);
    if (hasHalved && bytes >= RECOUNTED_BYTES_MIN) {
      countedUpTo = environment.getLog().getHighAddress();
      environment.getGC().getUtilizationProfile().computeUtilizationFromScratch();
      awaitCount(bytes);
    } else {
      save();
      wakeCleaner();
    }
  }

  /** Xodus itself notices unused space only when it adds a file. */
  private void wakeCleaner() {
    environment.getEnvironmentConfig().setGcMinUtilization(CleaningThreshold.usedPercent(bytes()));
    environment.getGC().wake(/* estimateTotalUtilization= */ true);
  }

  private void save() {
    Log log = environment.getLog();
    StringBuilder text = new StringBuilder();
    for (long address : log.getAllFileAddresses()) {
      // A line has a file's address and its used bytes. A file with UNKNOWN free space gets 0.
      long free = Math.min(freeBytes(address), log.getFileLengthBound());
      text.append(address).append(' ').append(log.getFileLengthBound() - free).append('\n');
    }
    Path temporary = file.resolveSibling(FILE + ".new");
    try {
      Files.writeString(temporary, text.append(END).append('\n'));
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      LOG.warn("{}: not written; the next start may read the complete store", file, e);
    }
  }
}
