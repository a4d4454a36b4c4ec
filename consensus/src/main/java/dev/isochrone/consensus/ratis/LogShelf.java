package dev.isochrone.consensus.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * Hides the old segments of a log from Ratis, so that a start is fast. To <i>shelve</i> a segment
 * is to rename it with a prefix that Ratis ignores, and to <i>restore</i> it is to rename it back.
 * Thread-safe.
 *
 * <p>Ratis reads its whole log at a start, and the log of a large store has gigabytes, because it
 * reaches back to the last checkpoint. Only a recovery from that checkpoint needs the entries that
 * the store already contains. So every start first restores all segments, and then shelves those
 * that it does not need.
 */
final class LogShelf {
  static final String PREFIX = "shelved_";

  /** Deleting a segment takes milliseconds. */
  private static final int DELETIONS_AT_ONCE_MAX = 8;

  private final Path directory;

  /** Oldest first. */
  private final Deque<LogSegmentReader> segments = new ArrayDeque<>(); // guarded by this

  /**
   * Finds the shelved segments of a log.
   *
   * @param directory may be absent
   */
  LogShelf(Path directory) throws IOException {
    this.directory = directory;
    segments.addAll(LogSegmentReader.find(directory, PREFIX));
  }

  /**
   * The segments of the log, shelved or not, oldest first. If Ratis has purged segments that
   * followed the shelved ones, the shelved segments before that gap are omitted. Their files stay
   * until {@link #deleteBefore}.
   *
   * @throws IOException also if a segment is missing
   */
  synchronized List<LogSegmentReader> wholeLog() throws IOException {
    List<LogSegmentReader> all = new ArrayList<>(LogSegmentReader.find(directory, ""));
    all.addAll(segments);
    all.sort(Comparator.comparingLong(LogSegmentReader::from));
    // Walk back from the newest segment to the first gap. Only shelved segments may lie before that
    // gap; one of Ratis' own there means that a segment is missing.
    int first = Math.max(0, all.size() - 1);
    while (first > 0 && all.get(first - 1).isContinuedBy(all.get(first))) {
      first--;
    }
    if (!all.subList(0, first).stream().allMatch(LogShelf::isShelved)) {
      throw new IOException(all.get(first).path() + " does not continue the previous segment");
    }
    return all.subList(first, all.size());
  }

  /** Gives Ratis the whole log back. Ratis must not be using it. */
  synchronized void restore() throws IOException {
    List<LogSegmentReader> log = wholeLog();
    // Newest first, so that Ratis' part never has a gap.
    for (int i = log.size() - 1; i >= 0; i--) {
      if (isShelved(log.get(i))) {
        var _ = rename(log.get(i), log.get(i).ratisName());
        segments.removeLast();
      }
    }
  }

  /**
   * Shelves the segments before this index, except for the latest ones, from which other members
   * may catch up. A segment is before the index if all its entries are, so the open segment never
   * is. Ratis must not be using the log.
   *
   * @param keptBytes how much of the log before the index stays with Ratis. Segments are kept from
   *     the newest one backwards until they have at least this size
   */
  synchronized void shelveBefore(long index, long keptBytes) throws IOException {
    List<LogSegmentReader> before =
        LogSegmentReader.find(directory, "").stream()
            .filter(segment -> !segment.mayContain(index))
            .toList();
    int shelved = before.size();
    for (long kept = 0; shelved > 0 && kept < keptBytes; shelved--) {
      kept += Files.size(before.get(shelved - 1).path());
    }
    for (LogSegmentReader segment : before.subList(0, shelved)) {
      segments.add(rename(segment, PREFIX + name(segment)));
    }
  }

  /**
   * If a segment before this index is damaged, shelves it and all earlier segments, so that Ratis
   * reads no damaged one. A segment counts as damaged if anything but zeros follows its sound
   * entries ({@code rest}). Ratis must not be using the log.
   */
  synchronized void shelveDamagedBefore(long index) throws IOException {
    for (LogSegmentReader segment : LogSegmentReader.find(directory, "")) {
      if (!segment.mayContain(index) && segment.read().rest() != SegmentContent.Rest.NONE) {
        shelveBefore(segment.end() + 1, /* keptBytes= */ 0);
      }
    }
  }

  /** Deletes a few of the segments that end before this index. */
  synchronized void deleteBefore(long index) throws IOException {
    for (int i = 0; i < DELETIONS_AT_ONCE_MAX; i++) {
      if (segments.isEmpty() || segments.getFirst().mayContain(index)) {
        return;
      }
      Files.deleteIfExists(segments.removeFirst().path());
    }
  }

  /** Shares the shelved segments with a log that continues this one. */
  synchronized void linkInto(Path other) throws IOException {
    for (LogSegmentReader segment : segments) {
      Files.createLink(other.resolve(name(segment)), segment.path());
    }
  }

  /** Needs no sync, because {@link #wholeLog} accepts each segment under either name. */
  private LogSegmentReader rename(LogSegmentReader segment, String name) throws IOException {
    Path target = directory.resolve(name);
    Files.move(segment.path(), target, StandardCopyOption.ATOMIC_MOVE);
    return new LogSegmentReader(target, segment.from(), segment.to());
  }

  private static boolean isShelved(LogSegmentReader segment) {
    return name(segment).startsWith(PREFIX);
  }

  private static String name(LogSegmentReader segment) {
    return segment.path().getFileName().toString();
  }
}
