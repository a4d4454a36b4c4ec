package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.ratis.SegmentContent.Rest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads one segment file of an offline Raft log. A segment is <b>shelved</b> if its name has a
 * prefix, which hides it from Ratis.
 *
 * @param from the index of the first entry
 * @param to the index of the last entry; empty if the segment was still open for writing
 */
record LogSegmentReader(Path path, long from, OptionalLong to) {
  private static final Pattern NAME =
      Pattern.compile("(?<prefix>.*)log_(?:(?<from>\\d+)-(?<to>\\d+)|inprogress_(?<open>\\d+))");

  /** The segments of a log in order. Fails if one is missing. */
  static List<LogSegmentReader> list(Path directory) throws IOException {
    List<LogSegmentReader> files = find(directory, /* prefix= */ "");
    for (int i = 1; i < files.size(); i++) {
      if (!files.get(i - 1).isContinuedBy(files.get(i))) {
        throw new IOException(files.get(i).path() + " does not continue the previous segment");
      }
    }
    return files;
  }

  /** The segments whose names have this prefix, oldest first. */
  static List<LogSegmentReader> find(Path directory, String prefix) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .flatMap(file -> parse(file, prefix).stream())
          .sorted(Comparator.comparingLong(LogSegmentReader::from))
          .toList();
    }
  }

  /**
   * The segment in a file whose name has this prefix. Ignores empty files: they were just created,
   * and Ratis would delete them.
   */
  static Optional<LogSegmentReader> parse(Path path, String prefix) {
    Matcher name = NAME.matcher(path.getFileName().toString());
    if (!name.matches() || !name.group("prefix").equals(prefix) || path.toFile().length() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        name.group("open") == null
            ? new LogSegmentReader(
                path,
                Long.parseLong(name.group("from")),
                OptionalLong.of(Long.parseLong(name.group("to"))))
            : new LogSegmentReader(path, Long.parseLong(name.group("open")), OptionalLong.empty()));
  }

  /** The index of the last complete entry; the one before {@link #from} if there is none. */
  long end() throws IOException {
    return to.isPresent() ? to.getAsLong() : read().next() - 1;
  }

  /** The file's name without the prefix that a shelved segment has. */
  String ratisName() {
    String name = path.getFileName().toString();
    return name.substring(name.indexOf("log_"));
  }

  /** Whether the other segment continues this one without a gap. */
  boolean isContinuedBy(LogSegmentReader other) {
    return to.isPresent() && to.getAsLong() + 1 == other.from;
  }

  /** Whether the segment may contain an entry at or after this index. */
  boolean mayContain(long index) {
    return to.orElse(Long.MAX_VALUE) >= index;
  }

  /** Reads and checks the whole file. */
  SegmentContent read() throws IOException {
    return new SegmentContent(Files.readAllBytes(path), from, to);
  }

  /**
   * Reads all complete entries.
   *
   * @throws UncheckedIOException if the file is damaged, except for an interrupted last write
   */
  List<LogEntryProto> entries() {
    try {
      SegmentContent content = read();
      if (content.rest() == Rest.DAMAGED) {
        throw damaged(content);
      }
      return content.entries();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Like {@link #entries}, but fails for an interrupted write, too. Only a start can tell whether
   * that may be dropped.
   */
  List<LogEntryProto> soundEntries() throws IOException {
    SegmentContent content = read();
    if (content.rest() != Rest.NONE) {
      throw damaged(content);
    }
    return content.entries();
  }

  private IOException damaged(SegmentContent content) {
    return new IOException(path + " is damaged or incomplete at entry " + content.next());
  }

  /** Shortens an open segment durably. */
  void truncate(int bytes) throws IOException {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
      file.truncate(bytes).force(/* metaData= */ true);
    }
  }

  /**
   * Copies the segment into a directory, without the entries after this index. Ratis may write to
   * the segment meanwhile. A closed segment that is needed as a whole is hard-linked instead,
   * because Ratis only deletes such files.
   */
  void copyUpTo(long last, Path directory) throws IOException {
    if (to.isPresent() && to.getAsLong() <= last) {
      Files.createLink(directory.resolve(path.getFileName()), path);
      return;
    }
    SegmentContent content = read();
    // Ratis may be writing an entry at the end of the file, so an unreadable rest is an error only
    // if it begins at or before the last entry to copy.
    if (content.next() <= last && content.rest() != Rest.NONE) {
      throw damaged(content);
    }
    LogFiles.replace(directory.resolve("log_inprogress_" + from), content.before(last + 1));
  }
}
