package dev.isochrone.chaos.world.machine;

import com.google.errorprone.annotations.DoNotCall;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.ratis.ConnectionGate;
import dev.isochrone.consensus.ratis.RatisConfig;
import dev.isochrone.consensus.ratis.RatisNode;
import dev.isochrone.consensus.simulation.SimulatedGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Stands in for {@code RatisNode}. Logs and votes are in {@link RaftGroups}; the disk only has a
 * directory for each group, with the member's name. Logs are never damaged.
 */
public final class RaftHost implements AutoCloseable {
  private final RatisConfig config;
  private final RaftGroups groups = Machine.current().network().raftGroups();
  private final MemberId self;
  private final Map<GroupId, Group<?>> joined = new LinkedHashMap<>();

  private RaftHost(RatisConfig config) {
    this.config = config;
    this.self = config.listen().id();
  }

  public static RaftHost start(
      RatisConfig config, ScheduledExecutorService unusedScheduler, ConnectionGate unusedGate)
      throws IOException {
    Files.createDirectories(RaftLog.groupsIn(config.directory()));
    return new RaftHost(config);
  }

  public static boolean hasVotes(Path directory, GroupId id) {
    return Files.exists(RaftLog.groupsIn(directory).resolve(id.toString()));
  }

  public boolean hasVotes(GroupId id) {
    return hasVotes(config.directory(), id);
  }

  @SuppressWarnings("unchecked") // All members of a group have the same kind of proposals.
  public <P extends Proposal> Group<P> join(
      GroupId id, List<Member> members, ReplicatedStateMachine<P> state, GroupContext context)
      throws IOException {
    if (!hasVotes(id)) {
      groups.beginAnew(id, self, members);
      RaftLog.create(config.directory(), id, self);
    }
    RaftGroups.Model model = groups.open(id, members, config.groups());
    model.seat(self);
    Group<P> member =
        (Group<P>) model.group.join(self, (ReplicatedStateMachine<Proposal>) state, context);
    joined.put(id, member);
    return member;
  }

  public void found(GroupId id, GroupId former, LogPosition end) throws IOException {
    if (!hasVotes(id)) {
      RaftLog.create(config.directory(), id, self);
      SimulatedGroup<Proposal> before = groups.get(former);
      groups
          .open(id, before.member(self).members(), config.groups())
          .group
          .found(self, before, end);
    }
  }

  public void noteMissedFounding(GroupId id) throws IOException {
    if (!hasVotes(id)) {
      groups.beginAnew(id, self, List.of());
      RaftLog.create(config.directory(), id, self);
    }
  }

  public void delete(GroupId id, RatisNode.Deletion deleteState) throws IOException {
    if (hasVotes(id)) {
      Files.write(deletionMark(id), new byte[0]);
      deleteState.run();
      groups.get(id).deleteEntries(self);
      Files.delete(deletionMark(id));
    } else {
      deleteState.run();
    }
  }

  public boolean isDeleting(GroupId id) {
    return Files.exists(deletionMark(id));
  }

  private Path deletionMark(GroupId id) {
    return config.directory().resolve("deleting-" + id);
  }

  @DoNotCall
  public void repair(
      GroupId id, List<Member> unusedMembers, ReplicatedStateMachine<?> unusedState) {
    throw new UnsupportedOperationException("the log of " + id + " can't be damaged");
  }

  @DoNotCall
  public boolean tryAdopt(GroupId id, LogPosition unusedState, byte[] unusedMembers) {
    throw new UnsupportedOperationException("the checkpoint of " + id + " can't be lost");
  }

  public boolean isLogCut(GroupId unusedId) {
    return false;
  }

  /** All members know the members at once, so none need to be sent. */
  public byte[] storedMembers(GroupId unusedId) {
    return new byte[0];
  }

  /** The node calls this regularly, so the logs are purged here. */
  public void limitLogs(int unusedLogs, long unusedSegmentBytes, long keptEntriesMax) {
    long kept = Math.min(keptEntriesMax, config.groups().keptEntriesMax());
    joined.keySet().forEach(id -> groups.get(id).purgeBeyond(self, kept));
  }

  @Override
  public void close() {
    joined.values().forEach(Group::close);
  }
}
