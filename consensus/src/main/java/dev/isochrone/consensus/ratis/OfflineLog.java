package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ratis.SegmentContent.Rest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads the Raft log of a member that is not running. Only {@link #acceptDamage} changes a file.
 *
 * <p>The last entries may never have been committed; the files do not tell which ones were.
 *
 * <p>A log is <b>cut</b> when it is shortened because its end is unreadable. That end is either
 * <b>torn</b>, so that it looks like an interrupted write, or <b>damaged</b>, so that completely
 * written entries are gone. A {@link CutNote} beside the log records the cut. The member may then
 * lack entries that it has acknowledged, so the note limits the candidates for which it may vote.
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
    return end(directory);
  }

  /** The last sound entry in the directory of a log. */
  static LogPosition end(Path log) throws IOException {
    List<LogSegmentReader> files = new LogShelf(log).wholeLog();
    for (int i = files.size() - 1; i >= 0; i--) {
      Optional<LogPosition> last = files.get(i).read().last();
      if (last.isPresent()) {
        return last.get();
      }
    }
    return LogPosition.START;
  }

  /**
   * How far the log may have reached before any damage. That is its {@link #end}, or the last
   * possible index in the member's term if damage hides the end. Damage does so if the last segment
   * has a damaged end, or if the note of an earlier cut says that entries may be missing.
   *
   * <p>The controllers recognise older disks by comparing this position with the one that the node
   * had reached. The high position keeps them from taking a damaged log for an older disk. A torn
   * end counts as hiding nothing, because a snapshot of a running disk can have one, and such a
   * snapshot must be recognised as older.
   */
  public LogPosition reached() throws IOException {
    LogPosition end = end();
    List<LogSegmentReader> files = new LogShelf(directory).wholeLog();
    boolean isHidden =
        (!files.isEmpty() && files.get(files.size() - 1).read().rest() == Rest.DAMAGED)
            || CutNote.read(directory).filter(note -> note.hidesEnd(end)).isPresent();
    return isHidden ? new LogPosition(LogFiles.term(directory), Long.MAX_VALUE) : end;
  }

  /** Whether no other member has this log. */
  public boolean isSoleMember() throws IOException {
    return new LogRepair(directory).isSoleMember(/* founders= */ List.of());
  }

  /**
   * Records an operator's consent that a member whose log was cut may help to elect the member with
   * the best log. Acknowledged entries that no member has any more are then lost. The member may be
   * running.
   *
   * @param without members that never return, and whose logs don't count
   * @return false if the log was not cut, or has caught up since
   */
  public boolean acceptDamage(Set<MemberId> without) throws IOException {
    Optional<CutNote> note = CutNote.read(directory);
    if (note.isEmpty() || note.get().isOvercomeBy(end())) {
      return false;
    }
    new CutNote(note.get().term(), CutNote.Cause.ACCEPTED, without).write(directory);
    return true;
  }

  private static Entry entry(LogEntryProto entry) {
    return new Entry(
        new LogPosition(entry.getTerm(), entry.getIndex()),
        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
  }
}
