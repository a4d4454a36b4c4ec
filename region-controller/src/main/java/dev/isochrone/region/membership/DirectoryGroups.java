package dev.isochrone.region.membership;

import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.ratis.LogDamagedException;
import dev.isochrone.consensus.ratis.LogLostException;
import dev.isochrone.consensus.ratis.RatisNode;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.NodeId;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.config.RegionControllerConfig.ControllerEntry;
import dev.isochrone.region.directory.DiskName;
import dev.isochrone.region.directory.Generation;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.format.DirectoryTypes;
import dev.isochrone.region.store.ControllerDataDirectory;
import dev.isochrone.region.store.DirectoryCheckpointFile;
import dev.isochrone.region.store.DirectoryStateMachine;
import dev.isochrone.region.store.DirectoryType;
import dev.isochrone.region.store.ExportedCheckpoint;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.region.votes.Seat;
import dev.isochrone.region.votes.Survey;
import dev.isochrone.region.votes.grpc.CheckpointFetcher;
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
 * Opens this controller's members of the Raft groups of both directories: the global one, and that
 * of its own region. Its place in such a group is a <b>seat</b>. Each restore of a directory founds
 * a new group, the next {@link Generation}, which has its own id and files.
 *
 * <p>A member of a group is a disk, not a controller. A controller that has lost its disk has lost
 * its Raft votes, so its next disk gets the next number, and joins as a new member.
 *
 * <p>A controller whose checkpoint is lost continues from its log if that is complete, and
 * otherwise from the state of another member. Its votes and its log must be there in any case.
 *
 * @param stop ends a join that waits for another member when it completes
 * @param onFailure stops the controller
 */
public record DirectoryGroups(
    RegionControllerConfig config,
    ControllerDataDirectory disk,
    ControllerRoster roster,
    Channels channels,
    RatisNode ratis,
    CompletableFuture<?> stop,
    Consumer<Throwable> onFailure) {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryGroups.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final String GLOBAL = "global";

  /** A controller's seats in both directories. */
  public record Seats(
      DirectorySeat<GlobalDirectoryCommand, GlobalDirectoryState> global,
      DirectorySeat<RegionDirectoryCommand, RegionDirectoryState> region) {}

  /**
   * Takes this controller's seats in the latest generations that the other controllers name, so
   * that a voter that returns after a restore never votes in its former group.
   */
  public Seats open() throws IOException {
    Seat waiting = Seat.waiting(disk.member());
    Survey survey = roster.survey(roster.report(disk, waiting, waiting)).join();
    roster.learn(survey.global());
    // A new disk founds no global group if the running cluster has begun to reassign which
    // controllers vote. The configuration then no longer says who votes, so the disk waits to be
    // admitted.
    boolean isLate = !disk.hasLogs() && roster.fetchNewest().hasMovingVotes();
    // `founders` is empty for a disk that has to wait until the running group admits it. Only a
    // controller that is configured to vote can found the global group.
    DirectorySeat<RegionDirectoryCommand, RegionDirectoryState> region =
        DirectorySeat.open(
            this,
            DirectoryTypes.region(),
            "region",
            founders(config.regionMembers()),
            survey.of(config.self().region()).generation());
    DirectorySeat<GlobalDirectoryCommand, GlobalDirectoryState> global =
        DirectorySeat.open(
            this,
            DirectoryTypes.global(),
            GLOBAL,
            config.self().votes() && !isLate ? founders(config.voters()) : List.of(),
            survey.global().generation());
    disk.noteLogs();
    return new Seats(global, region);
  }

  /** Refuses a disk that was in this group, and has lost its votes. */
  void requireVotes(String name, Generation generation) throws IOException {
    if (!RatisNode.hasVotes(disk.raft(), groupId(name, generation))) {
      throw new IOException(
          "the Raft log of the directory '%s' is missing in %s. Without it controller %s has lost its votes and must not start. Put the files back as they were when it stopped, never an older copy. If they are lost, see 'A lost disk' in docs/recovery/failures.md."
              .formatted(name, disk.raft(), config.controller()));
    }
  }

  /**
   * Loads a directory's checkpoint and joins the directory's Raft group. It recovers from three
   * problems:
   *
   * <ul>
   *   <li>A deletion of the group's files was interrupted. It finishes the deletion first.
   *   <li>The log is damaged. It repairs the log.
   *   <li>The checkpoint is lost, and the log does not begin with the first entry. It waits for
   *       another member's checkpoint that reaches the log's beginning. If the log contradicts that
   *       checkpoint, it repairs the log instead of installing the checkpoint.
   * </ul>
   *
   * @param name {@code global} or {@code region}
   * @param founders the first members; empty if the group has yet to admit this disk
   * @param onStopped notified when Ratis has stopped the member
   * @throws IOException the directory is lost and no other controller has it
   */
  <C, S> ReplicatedDirectory<C, S> join(
      DirectoryType<C, S> type,
      String name,
      Generation generation,
      List<Member> founders,
      Consumer<Throwable> onStopped)
      throws IOException {
    GroupId id = groupId(name, generation);
    if (ratis.isDeleting(id)) {
      delete(name, generation);
    }
    String file = name + generation.suffix();
    DirectoryStateMachine<C, S> stateMachine =
        DirectoryStateMachine.open(type, new DirectoryCheckpointFile<>(disk.root(), file, type));
    CheckpointFetcher fetcher = new CheckpointFetcher(id, () -> addresses(name), channels);
    // Leadership is never confirmed with the other members, because controllers serve no strong
    // reads: commands go through the log, and a served directory may be old but has its version.
    GroupContext context =
        new GroupContext(
            (member, answer) -> {}, fetcher, (group, cause) -> onStopped.accept(cause));
    ReplicatedDirectory.GroupFactory<S> group =
        state -> {
          try {
            return ratis.join(id, founders, state, context);
          } catch (LogDamagedException e) {
            repair(id, founders, state);
            return ratis.join(id, founders, state, context);
          }
        };
    try {
      return ReplicatedDirectory.open(stateMachine, roster.all(), group);
    } catch (LogLostException e) {
      // With a known start of the log, only the checkpoint is lost, and another member can supply
      // it.
      if (e.logStart().isEmpty()) {
        throw e;
      }
      ExportedCheckpoint fetched =
          fetch(fetcher, disk.root().resolve(file), e.logStart().getAsLong());
      if (ratis.tryAdopt(id, fetched.position(), fetched.members().toArray())) {
        stateMachine.install(fetched);
      } else {
        repair(id, founders, stateMachine);
      }
      return ReplicatedDirectory.open(stateMachine, roster.all(), group);
    }
  }

  /**
   * Cuts the log, so that the member gets the missing entries from a leader. Until it has them, it
   * must vote for no candidate that may lack them. Older releases ignore this rule, so the disk's
   * format level rises first, which keeps them from starting on it.
   */
  private void repair(GroupId id, List<Member> founders, ReplicatedStateMachine<?> state)
      throws IOException {
    disk.raiseFormatLevel(FormatFeature.LOG_REPAIR.level());
    ratis.repair(id, founders, state);
  }

  /** Deletes the log and the checkpoint of a closed member. Its votes stay. */
  void delete(String name, Generation generation) throws IOException {
    ratis.delete(
        groupId(name, generation),
        () -> DirectoryCheckpointFile.delete(disk.root(), name + generation.suffix()));
  }

  /** This disk as a member of a group. */
  Member self() {
    return DirectoryMembers.member(config.self().raft(), diskName());
  }

  /** Waits for a member whose state reaches the beginning of this member's log. */
  private ExportedCheckpoint fetch(CheckpointFetcher fetcher, Path file, long logStart)
      throws IOException {
    List<MemberId> others =
        fetcher.controllers().get().keySet().stream()
            .filter(controller -> !controller.equals(config.controller()))
            .map(controller -> new MemberId(controller.name()))
            .sorted()
            .toList();
    if (others.isEmpty()) {
      throw new IOException(
          "%s is missing or damaged, the log before entry %s is purged, and no other controller has this directory. Restore only this file from a backup that reaches the entry before; without one, start the controller with an empty disk (docs/recovery/failures.md)."
              .formatted(file, logStart));
    }
    SortedMap<String, String> lastAnswers = new TreeMap<>();
    while (true) {
      SortedMap<String, String> answers = new TreeMap<>();
      for (MemberId member : others) {
        try {
          ExportedCheckpoint checkpoint = fetcher.fetch(member);
          if (checkpoint.position().index() >= logStart - 1) {
            LOG.warn("{} is missing or damaged; {} has the directory", file, member);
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

  /** Waits a moment, unless the controller is stopping. */
  void pause() throws IOException {
    try {
      var _ = stop.get(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
      throw new IOException("stopped while waiting for a directory");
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
   * The members with which this disk founds a group. For a controller's first disk, these are the
   * first disks of all the given controllers. A later disk founds none, and waits until the
   * existing group accepts it. The exception is a group of one controller: its later disk founds
   * the group alone, and {@code NodeCopies} bring the directory back.
   */
  private List<Member> founders(List<ControllerEntry> controllers) {
    if (diskName().number() == 1) {
      return controllers.stream()
          .map(each -> DirectoryMembers.member(each.raft(), DiskName.first(each.id())))
          .toList();
    }
    return controllers.size() > 1 ? List.of() : List.of(self());
  }

  private DiskName diskName() {
    return DiskName.of(disk.member(), List.of(config.controller())).orElseThrow();
  }

  /** The same on every member. Derived from names, because a new cluster has no id yet. */
  private GroupId groupId(String name, Generation generation) {
    String localRegion = name.equals(GLOBAL) ? "" : "/" + config.self().region();
    String text =
        "controllers/" + config.clusterName() + "/" + name + localRegion + generation.suffix();
    return new GroupId(UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)));
  }

  /** The controllers that may have the directory. */
  private Map<NodeId, Address> addresses(String name) {
    return roster.all().values().stream()
        .filter(at -> name.equals(GLOBAL) || at.region().equals(config.self().region()))
        .collect(Collectors.toMap(at -> at.internal().node(), at -> Address.of(at.internal())));
  }
}
