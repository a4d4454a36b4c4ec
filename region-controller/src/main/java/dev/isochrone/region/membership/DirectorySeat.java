package dev.isochrone.region.membership;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.Member;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.region.directory.Generation;
import dev.isochrone.region.store.ControllerDataDirectory;
import dev.isochrone.region.store.DirectoryType;
import dev.isochrone.region.store.ReplicatedDirectory;
import dev.isochrone.region.votes.Seat;
import dev.isochrone.region.votes.Seat.Role;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This controller's place in the Raft group of one directory. Each restore of the directory founds
 * a new group, the next {@link Generation}. This class takes the {@link ReplicatedDirectory} from
 * one group to the next, so that its users keep the same object. The files of earlier generations
 * stay on the disk, but are never opened again.
 *
 * <p>Reading is thread-safe. Changes block, and are made by one thread.
 */
public final class DirectorySeat<C, S> {
  private static final Logger LOG = LoggerFactory.getLogger(DirectorySeat.class);

  private final DirectoryGroups groups;
  private final ControllerDataDirectory disk;
  private final DirectoryType<C, S> type;
  private final String name;
  private final ReplicatedDirectory<C, S> directory;

  /** Completes with the cause when Ratis stops the present member. */
  private volatile CompletableFuture<Throwable> stopped;

  /** Changes together with the group of the directory, under the lock. */
  private Generation generation;

  private DirectorySeat(
      DirectoryGroups groups,
      DirectoryType<C, S> type,
      String name,
      Generation generation,
      ReplicatedDirectory<C, S> directory,
      CompletableFuture<Throwable> stopped) {
    this.stopped = stopped;
    this.groups = groups;
    this.disk = groups.disk();
    this.type = type;
    this.name = name;
    this.generation = generation;
    this.directory = directory;
  }

  /**
   * Joins the group that this disk was in last, unless there is a later one.
   *
   * @param founders the members of a new cluster's group; empty if this disk is not among them
   * @param latest the latest generation that the other controllers name
   */
  static <C, S> DirectorySeat<C, S> open(
      DirectoryGroups groups,
      DirectoryType<C, S> type,
      String name,
      List<Member> founders,
      Generation latest)
      throws IOException {
    // The disk notes each generation that it joins, with one exception: a founder of the first
    // generation notes nothing. So the disk is such a founder if it has no note, is among the
    // founders, and no other controller names a later generation.
    Optional<Generation> noted = groups.disk().generation(name);
    Generation own = noted.orElse(Generation.FIRST);
    Generation generation = latest.compareTo(own) > 0 ? latest : own;
    boolean isFounder = noted.isEmpty() && !founders.isEmpty() && generation.equals(own);
    // A disk that has been in this group before must still have its votes, or it could vote twice
    // in a term. It has been in the group if it has noted this generation, or if it is a founder
    // that has joined its groups in an earlier run (hasLogs).
    if (generation.equals(own) && (noted.isPresent() || (isFounder && groups.disk().hasLogs()))) {
      groups.requireVotes(name, generation);
    }
    CompletableFuture<Throwable> stopped = new CompletableFuture<>();
    ReplicatedDirectory<C, S> directory =
        groups.join(type, name, generation, isFounder ? founders : List.of(), stopped::complete);
    if (!isFounder) {
      groups.disk().noteGeneration(name, generation);
    }
    return new DirectorySeat<>(groups, type, name, generation, directory, stopped);
  }

  public ReplicatedDirectory<C, S> directory() {
    return directory;
  }

  /** Why the member has stopped by itself; empty while it runs. */
  public Optional<Throwable> stopped() {
    return Optional.ofNullable(stopped.getNow(null));
  }

  public synchronized Generation generation() {
    return generation;
  }

  /** Whether this controller leads a group that has no directory. */
  public boolean leadsEmptyGroup() {
    return directory.isLeader() && directory.state().equals(type.empty());
  }

  /**
   * The seat as other controllers see it.
   *
   * @param isReverted whether the directory is known to have gone back in time
   */
  public synchronized Seat describe(boolean isReverted) {
    Group<?> group = directory.group();
    Role role;
    if (!directory.isMember()) {
      role = Role.OUTSIDE;
    } else if (leadsEmptyGroup()) {
      role = Role.EMPTY;
    } else if (!directory.isLeader() || group.settledMembers().isEmpty()) {
      role = Role.VOTER;
    } else {
      role = isReverted ? Role.REVERTED : Role.LEADER;
    }
    // A leader counts as a voter while the group's members are changing.
    List<NodeId> members = group.members().stream().map(it -> new NodeId(it.id().name())).toList();
    return new Seat(disk.member(), role, generation, group.term(), members);
  }

  /**
   * If the given generation is later than this seat's, leaves the present group, and opens the
   * later one, which has yet to admit this disk.
   *
   * @return whether it has changed the group
   */
  public boolean follow(Generation latest) throws IOException {
    if (latest.compareTo(generation) <= 0) {
      return false;
    }
    LOG.warn("the {} directory was restored at version {}; following it", name, latest.version());
    directory.close();
    enter(latest, join(latest, List.of()));
    return true;
  }

  /** Forgets the log of a group that has dismissed this disk, which may be admitted again. */
  public void rejoin() throws IOException {
    directory.close();
    groups.delete(name, generation);
    enter(generation, join(generation, List.of()));
  }

  /** Whether the log has lost entries through damage. */
  public boolean isLogCut() throws IOException {
    return groups.ratis().isLogCut(directory.id());
  }

  /** Leaves the group, and returns the state after all entries of its log, committed or not. */
  public S leaveWithWholeLog() throws IOException {
    directory.close();
    return directory.stateAfterLog(disk.raft());
  }

  /**
   * Founds the next generation, with this disk as the only member. The disk notes the new
   * generation, and other servers see it, only once the restored directory is in the group's log.
   * So after a crash before that, the controller starts in the former generation.
   *
   * @param restore the command that turns an empty directory into the restored one
   * @param versions reads the version of a directory
   */
  public void found(C restore, ToLongFunction<S> versions) throws IOException {
    // Applies the command to an empty directory as a trial, because the version that results is
    // part of the generation's name.
    long version = versions.applyAsLong(type.apply().apply(type.empty(), restore).state());
    Generation next = new Generation(version, disk.instance().hex());
    directory.close();
    ReplicatedDirectory<C, S> founded = join(next, List.of(groups.self()));
    while (!founded.isLeader() && stopped().isEmpty()) {
      groups.pause();
    }
    if (founded.propose(restore).join() instanceof Outcome.Refused<S> refused) {
      throw new IOException(
          "could not restore the %s directory (%s); start the controller again"
              .formatted(name, refused.refusal().message()));
    }
    enter(next, founded);
  }

  private ReplicatedDirectory<C, S> join(Generation next, List<Member> founders)
      throws IOException {
    stopped = new CompletableFuture<>();
    return groups.join(type, name, next, founders, stopped::complete);
  }

  private void enter(Generation next, ReplicatedDirectory<C, S> joined) throws IOException {
    disk.noteGeneration(name, next);
    synchronized (this) {
      directory.continueWith(joined);
      generation = next;
    }
  }
}
