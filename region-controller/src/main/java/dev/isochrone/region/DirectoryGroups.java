package dev.isochrone.region;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ratis.LogDamagedException;
import dev.isochrone.consensus.ratis.LogLostException;
import dev.isochrone.consensus.ratis.RatisNode;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.region.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.directory.DiskName;
import dev.isochrone.region.grpc.CheckpointFetcher;
import dev.isochrone.region.store.ControllerDataDirectory;
import dev.isochrone.region.store.DirectoryCheckpointFile;
import dev.isochrone.region.store.DirectoryProposal;
import dev.isochrone.region.store.DirectoryStateMachine;
import dev.isochrone.region.store.DirectoryType;
import dev.isochrone.region.store.ExportedCheckpoint;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the Raft groups of the directories. A controller whose checkpoint is lost continues from
 * its log if that is complete, and otherwise from the state of another member. Its votes and its
 * log must be there in any case.
 *
 * @param stop ends a join that waits for another member when it completes
 * @param onFailure notified when a Raft member failed
 */
record DirectoryGroups(
    RegionControllerConfig config,
    ControllerDataDirectory disk,
    Channels channels,
    RatisNode ratis,
    CompletableFuture<?> stop,
    Consumer<Throwable> onFailure) {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryGroups.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /**
   * Loads a directory's checkpoint and joins the directory's Raft group.
   *
   * @param name of the checkpoint's file
   * @param controllers all members of the group
   * @throws IOException the votes are lost, or the directory is lost and no other controller has it
   */
  <C, S> ReplicatedDirectory<C, S> join(
      DirectoryType<C, S> type, String name, List<ControllerEntry> controllers) throws IOException {
    GroupId id = groupId(name);
    if (disk.hasLogs() && !RatisNode.hasVotes(disk.raft(), id)) {
      throw new IOException(
          "the Raft log of the directory '%s' is missing in %s. Without it controller %s has lost its votes and must not start. Put the files back as they were when it stopped, never an older copy. If they are lost, see 'A lost disk' in docs/operating/regions.md."
              .formatted(name, disk.raft(), config.controller()));
    }
    List<Member> founders = founders(controllers);
    Path file = disk.root().resolve(name);
    DirectoryStateMachine<C, S> stateMachine =
        DirectoryStateMachine.open(type, new DirectoryCheckpointFile<>(disk.root(), name, type));
    CheckpointFetcher fetcher = new CheckpointFetcher(id, addresses(controllers), channels);
    try {
      return join(stateMachine, controllers, founders, fetcher);
    } catch (LogLostException e) {
      if (e.logStart().isEmpty()) {
        throw e;
      }
      stateMachine.install(fetch(fetcher, file, e.logStart().getAsLong()));
      return join(stateMachine, controllers, founders, fetcher);
    }
  }

  private <C, S> ReplicatedDirectory<C, S> join(
      DirectoryStateMachine<C, S> stateMachine,
      List<ControllerEntry> controllers,
      List<Member> founders,
      CheckpointFetcher fetcher)
      throws IOException {
    Map<NodeId, ReplicatedDirectory.MemberEndpoint> members =
        controllers.stream()
            .collect(
                Collectors.toMap(
                    ControllerEntry::id,
                    controllerEntry ->
                        new ReplicatedDirectory.MemberEndpoint(
                            controllerEntry.region(), controllerEntry.internal())));
    // Leadership is never confirmed with the other members, because controllers serve no strong
    // reads: commands go through the log, and a served directory may be old but has its version.
    GroupContext context = new GroupContext((member, answer) -> {}, fetcher, this::onStopped);
    return ReplicatedDirectory.open(
        stateMachine,
        members,
        new ReplicatedDirectory.GroupFactory<S>() {
          @Override
          public Group<DirectoryProposal<S>> join(DirectoryStateMachine<?, S> state)
              throws IOException {
            try {
              return ratis.join(fetcher.group(), founders, state, context);
            } catch (LogDamagedException e) {
              disk.raiseFormatLevel(FormatLevel.THIRD);
              ratis.repair(fetcher.group(), founders, state);
              return ratis.join(fetcher.group(), founders, state, context);
            }
          }
        });
  }

  /**
   * Ratis stops a member that has left its group, but a removed region's nodes still need their
   * controller.
   */
  private void onStopped(GroupId group, Throwable cause) {
    Region region = config.self().region();
    if (group.equals(groupId("global"))
        && new KnownDepartures(config, channels).fetch().isRemoved(region)) {
      LOG.warn("region {} was removed, so its vote has ended as planned; stop its servers", region);
    } else {
      onFailure.accept(cause);
    }
  }

  /** Waits for a member whose state reaches the beginning of this member's log. */
  private ExportedCheckpoint fetch(CheckpointFetcher fetcher, Path file, long logStart)
      throws IOException {
    List<MemberId> others =
        fetcher.controllers().keySet().stream()
            .filter(controller -> !controller.equals(config.controller()))
            .map(controller -> new MemberId(controller.name()))
            .sorted()
            .toList();
    if (others.isEmpty()) {
      throw new IOException(
          "%s is missing or damaged, the log before entry %d is purged, and no other controller has this directory. Restore only this file from a backup that reaches the entry before; without one, the directory is lost: move to a new cluster (docs/operating/regions.md)."
              .formatted(file, logStart));
    }
    SortedMap<String, String> lastAnswers = new TreeMap<>();
    while (true) {
      SortedMap<String, String> answers = new TreeMap<>();
      for (MemberId member : others) {
        try {
          ExportedCheckpoint checkpoint = fetcher.fetch(member);
          if (checkpoint.position().index() >= logStart - 1) {
            LOG.warn("{} is missing or damaged; continuing with the state of {}", file, member);
            return checkpoint;
          }
          answers.put(member.name(), "has entries up to " + checkpoint.position().index());
        } catch (IOException e) {
          answers.put(member.name(), String.valueOf(e.getMessage()));
        }
      }
      if (!answers.equals(lastAnswers)) {
        LOG.warn(
            "{} is missing or damaged, and the log begins with entry {}. Start another controller"
                + " that has this directory. Waiting for {}",
            file,
            logStart,
            answers);
        lastAnswers = answers;
      }
      pause();
    }
  }

  private void pause() throws IOException {
    try {
      Object unused = stop.get(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
      throw new IOException("stopped before another controller sent its directory");
    } catch (TimeoutException e) {
      return;
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for another controller");
    }
  }

  /**
   * The members of a new group. A later disk waits until the existing group accepts it, unless it
   * would be the only member: then {@link NodeCopies} bring the directory back.
   */
  private List<Member> founders(List<ControllerEntry> controllers) {
    DiskName self = DiskName.of(disk.member(), List.of(config.controller())).orElseThrow();
    if (self.number() == 1) {
      return controllers.stream()
          .map(each -> DirectoryMembers.member(each, DiskName.first(each.id())))
          .toList();
    }
    return controllers.size() > 1
        ? List.of()
        : List.of(DirectoryMembers.member(controllers.get(0), self));
  }

  /** The same on every member. Derived from names, because a new cluster has no id yet. */
  private GroupId groupId(String name) {
    String localRegion = name.equals("global") ? "" : "/" + config.self().region();
    String text = "controllers/" + config.clusterName() + "/" + name + localRegion;
    return new GroupId(UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)));
  }

  private static Map<NodeId, Address> addresses(List<ControllerEntry> controllers) {
    return controllers.stream()
        .collect(
            Collectors.toMap(
                ControllerEntry::id, controllerEntry -> Address.of(controllerEntry.internal())));
  }
}
