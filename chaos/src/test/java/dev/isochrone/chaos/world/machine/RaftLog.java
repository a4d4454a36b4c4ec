package dev.isochrone.chaos.world.machine;

import com.google.common.io.MoreFiles;
import com.google.errorprone.annotations.DoNotCall;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ratis.OfflineLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Stands in for {@code OfflineLog}, as far as a starting node uses it. */
public record RaftLog(GroupId group, MemberId member) {
  static Path groupsIn(Path directory) {
    return directory.resolve("groups");
  }

  /** Notes on the disk that it has a member of a group. */
  static void create(Path directory, GroupId group, MemberId member) throws IOException {
    Files.createDirectories(groupsIn(directory).resolve(group.toString()).resolve(member.name()));
  }

  public static List<RaftLog> list(Path directory) throws IOException {
    List<RaftLog> logs = new ArrayList<>();
    for (Path group : MoreFiles.listFiles(groupsIn(directory))) {
      for (Path member : MoreFiles.listFiles(group)) {
        logs.add(
            new RaftLog(
                new GroupId(UUID.fromString(group.getFileName().toString())),
                new MemberId(member.getFileName().toString())));
      }
    }
    return logs;
  }

  @DoNotCall
  public Stream<OfflineLog.Entry> entries(long unusedFrom) {
    throw new UnsupportedOperationException("the directory is never restored");
  }

  public LogPosition reached() {
    return Machine.current().network().raftGroups().get(group).last(member);
  }
}
