package dev.isochrone.consensus.ratis;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.util.SizeInBytes;

/**
 * Reads one segment file of an offline Raft log, using Ratis' own reader.
 *
 * @param from the index of the first entry
 * @param to the index of the last entry; empty if the segment was still open for writing
 */
record LogSegmentReader(Path path, long from, OptionalLong to) {
  private static final Pattern NAME =
      Pattern.compile("(?<prefix>.*)log_(?:(?<from>\\d+)-(?<to>\\d+)|inprogress_(?<open>\\d+))");

  /** Far above the size of any entry. */
  private static final SizeInBytes ENTRY_BYTES_MAX = SizeInBytes.valueOf(64L << 20);

  private static final int SUM_BYTES = 4;

  /** The segments of a log in order. Fails if one is missing. */
  static List<LogSegmentReader> list(Path directory) throws IOException {
    List<LogSegmentReader> files;
    try (Stream<Path> all = Files.list(directory)) {
      files =
          all.flatMap(path -> parse(path, /* prefix= */ "").stream())
              .sorted(Comparator.comparingLong(LogSegmentReader::from))
              .toList();
    }
    for (int i = 1; i < files.size(); i++) {
      if (!files.get(i - 1).isContinuedBy(files.get(i))) {
        throw new IOException(files.get(i).path() + " does not continue the previous segment");
      }
    }
    return files;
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
  long end() {
    return to.orElseGet(() -> from + entries().size() - 1);
  }

  /** The name of the file while it is not shelved. */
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

  /** The entries that could be read, and the error that ended reading. */
  private record ReadResult(List<LogEntryProto> entries, Optional<ChecksumException> error) {}

  /**
   * Reads all complete entries.
   *
   * @throws UncheckedIOException if the file is damaged, except for an incomplete last entry
   */
  List<LogEntryProto> entries() {
    try {
      ReadResult result = read();
      if (result.error().isPresent()) {
        ChecksumException exception = result.error().get();
        if (to.isPresent() || !isLastWrite(exception.getPos())) {
          throw exception;
        }
      }
      checkComplete(result.entries());
      return result.entries();
    } catch (IOException | IllegalStateException e) {
      throw new UncheckedIOException(new IOException(path + " is damaged", e));
    }
  }

  /**
   * Like {@link #entries}, but fails for a damaged or incomplete last entry, too. Only a start can
   * tell whether that may be dropped.
   */
  List<LogEntryProto> soundEntries() throws IOException {
    ReadResult result = read();
    if (result.error().isPresent()) {
      throw new IOException(path + " has an incomplete or damaged entry", result.error().get());
    }
    checkComplete(result.entries());
    return result.entries();
  }

  /**
   * Removes an incomplete entry at the end, whose write was interrupted by the end of the process
   * or machine. Ratis would take the preallocated zeros for a part of the entry, consider it
   * damaged and reject the log. Removing it is safe, because an entry is acknowledged only when it
   * is completely on disk.
   *
   * <p>A complete entry with a wrong checksum is not removed, and neither is one that the state
   * contains. Such entries may have been acknowledged, and must be restored from other members.
   *
   * @param durable the last index that the durable state contains
   * @return whether an entry was removed
   */
  boolean removeIncompleteEntry(long durable) throws IOException {
    if (to.isPresent()) {
      return false;
    }
    ReadResult result = read();
    if (result.error().isEmpty()
        || from + result.entries().size() <= durable
        || !isIncomplete(result.error().get().getPos())) {
      return false;
    }
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
      long start = result.error().get().getPos();
      ByteBuffer zeros = ByteBuffer.allocate(Math.toIntExact(file.size() - start));
      while (zeros.hasRemaining()) {
        start += file.write(zeros, start);
      }
      file.force(/* metaData= */ true);
    }
    return true;
  }

  /**
   * Copies the segment without the entries after this index. Ratis may write to the segment
   * meanwhile. Closed files are shared, because Ratis only deletes them.
   */
  void copyUpTo(long last, Path directory) throws IOException {
    if (to.isPresent() && to.getAsLong() <= last) {
      Files.createLink(directory.resolve(path.getFileName()), path);
      return;
    }
    long bytes = SegmentedRaftLogFormat.getHeaderLength();
    for (LogEntryProto entry : read().entries()) {
      int size = entry.getSerializedSize();
      boolean isCopied = entry.getIndex() <= last;
      bytes += isCopied ? CodedOutputStream.computeUInt32SizeNoTag(size) + size + SUM_BYTES : 0;
    }
    Path copy = directory.resolve("log_inprogress_" + from);
    try (FileChannel in = FileChannel.open(path, StandardOpenOption.READ);
        FileChannel out =
            FileChannel.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (long done = 0; done < bytes; ) {
        done += in.transferTo(done, bytes - done, out);
      }
      out.force(/* metaData= */ true);
    }
  }

  private ReadResult read() throws IOException {
    List<LogEntryProto> entries = new ArrayList<>();
    try {
      int unused =
          LogSegment.readSegmentFile(
              path.toFile(),
              LogSegmentPath.matchLogSegment(path.resolveSibling(ratisName())).getStartEnd(),
              ENTRY_BYTES_MAX,
              CorruptionPolicy.EXCEPTION,
              /* raftLogMetrics= */ null,
              entries::add);
      return new ReadResult(entries, Optional.empty());
    } catch (ChecksumException e) {
      return new ReadResult(entries, Optional.of(e));
    }
  }

  /** Whether the entry's checksum and everything after it were never written. */
  private boolean isIncomplete(long start) throws IOException {
    try (InputStream file = Files.newInputStream(path)) {
      file.skipNBytes(start);
      InputStream rest = new ByteArrayInputStream(file.readAllBytes());
      rest.skipNBytes(CodedInputStream.readRawVarint32(rest.read(), rest));
      return isZero(rest.readAllBytes());
    } catch (EOFException e) {
      return true;
    }
  }

  private static boolean isZero(byte[] bytes) {
    for (byte b : bytes) {
      if (b != 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether nothing was written after the entry that begins at this position. The file is
   * preallocated with zeros, so an incomplete entry ends in zeros and can't be distinguished from
   * one that was damaged later.
   */
  private boolean isLastWrite(long start) throws IOException {
    try (InputStream file = Files.newInputStream(path)) {
      file.skipNBytes(start);
      InputStream rest = new ByteArrayInputStream(file.readAllBytes());
      int length = CodedInputStream.readRawVarint32(rest.read(), rest);
      rest.skipNBytes(length + SUM_BYTES);
      return isZero(rest.readAllBytes());
    } catch (EOFException e) {
      return true;
    }
  }

  private void checkComplete(List<LogEntryProto> entries) throws IOException {
    boolean begins = entries.isEmpty() || entries.get(0).getIndex() == from;
    if (!begins || (to.isPresent() && entries.size() != to.getAsLong() - from + 1)) {
      throw new IOException(
          "the segment has " + entries.size() + " entries, which does not match its name");
    }
  }
}
