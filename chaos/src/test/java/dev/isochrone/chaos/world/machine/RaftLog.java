package dev.isochrone.chaos.world.machine;

import com.google.common.io.MoreFiles;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ratis.OfflineLog;
import dev.isochrone.consensus.simulation.SimulatedGroup;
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

  public Stream<OfflineLog.Entry> entries(long from) {
    return model().entries(member, from).entrySet().stream()
        .map(entry -> new OfflineLog.Entry(entry.getKey(), entry.getValue()));
  }

  public LogPosition reached() {
    return model().last(member);
  }

  private SimulatedGroup<?> model() {
    return Machine.current().network().raftGroups().get(group);
  }
}
