package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads the Raft log of a member that is not running. Does not change any file.
 *
 * <p>The last entries may never have been committed; the files do not tell which ones were.
 */
public final class OfflineLog {
  private final GroupId group;
  private final Path directory;

  private OfflineLog(GroupId group, Path directory) {
    this.group = group;
    this.directory = directory;
  }

  /** An entry as it was proposed, and its position. */
  public record Entry(LogPosition position, ByteBuffer bytes) {}

  /**
   * The logs of all groups of a node, ascending by group.
   *
   * @param directory as in {@link RatisConfig}
   */
  public static List<OfflineLog> list(Path directory) throws IOException {
    List<OfflineLog> logs = new ArrayList<>();
    try (Stream<Path> groups = Files.list(RatisNode.groupsIn(directory))) {
      for (Path group : groups.sorted().toList()) {
        Path current = group.resolve("current");
        if (Files.isDirectory(current)) {
          GroupId id = new GroupId(UUID.fromString(group.getFileName().toString()));
          logs.add(new OfflineLog(id, current));
        }
      }
    }
    return logs;
  }

  public GroupId group() {
    return group;
  }

  /**
   * The proposed entries in log order, without Ratis' own entries. Reads one segment at a time. An
   * incomplete entry at the end is omitted.
   *
   * @param from the first index to return
   * @throws java.io.UncheckedIOException from the stream, if the log is damaged
   */
  public Stream<Entry> entries(long from) throws IOException {
    return new LogShelf(directory)
        .wholeLog().stream()
            .filter(file -> file.mayContain(from))
            .flatMap(file -> file.entries().stream())
            .filter(entry -> entry.getIndex() >= from && entry.hasStateMachineLogEntry())
            .map(OfflineLog::entry);
  }

  /**
   * The position of the last entry, including Ratis' own entries. Of two members' logs, the one
   * that ends with the greater term, or with the greater index in the same term, contains every
   * committed entry.
   */
  public LogPosition end() throws IOException {
    List<LogSegmentReader> files = new LogShelf(directory).wholeLog();
    for (int i = files.size() - 1; i >= 0; i--) {
      List<LogEntryProto> entries = files.get(i).entries();
      if (!entries.isEmpty()) {
        return position(entries.get(entries.size() - 1));
      }
    }
    return LogPosition.START;
  }

  private static Entry entry(LogEntryProto entry) {
    return new Entry(
        position(entry), entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
  }

  private static LogPosition position(LogEntryProto entry) {
    return new LogPosition(entry.getTerm(), entry.getIndex());
  }
}
