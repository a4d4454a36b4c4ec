package dev.isochrone.wire.cluster;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.wire.grpc.Address;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The status of a node and its replicas, as the node reports it.
 *
 * @param clock its hybrid clock when it answered
 * @param replicas in the order of their partitions
 */
public record NodeStatus(
    Region region, NodeId node, HlcTimestamp clock, List<ReplicaStatus> replicas, Around around) {
  public NodeStatus {
    replicas = replicas.stream().sorted(Comparator.comparingInt(ReplicaStatus::partition)).toList();
  }

  /** A status without controllers, disk warning or measurements. */
  public NodeStatus(Region region, NodeId node, HlcTimestamp clock, List<ReplicaStatus> replicas) {
    this(region, node, clock, replicas, new Around(List.of(), Optional.empty(), Measured.NOTHING));
  }

  /**
   * The state of the node's environment: controllers, disk, clocks and certificate.
   *
   * @param controllers of the node's region; empty if the cluster has none
   * @param diskRefuses how long the node has been rejecting writes because its disk is almost full;
   *     empty: it accepts writes
   * @param measured distances and clock offsets to other nodes
   * @param certificateExpires empty without TLS
   * @param formatLevel what servers may write, see {@link dev.isochrone.model.FormatLevel}; 0 if
   *     that is unknown, or if the cluster has no controllers
   * @param changesRefused why the controllers refuse changes of tables, domains and regions; empty
   *     if they accept them
   * @param failingKeys the encryption keys that the node can't unwrap
   * @param stalls its work that does not advance
   * @param work its long work, such as copies and index builds
   */
  public record Around(
      List<Controller> controllers,
      Optional<Duration> diskRefuses,
      Measured measured,
      Optional<Instant> certificateExpires,
      int formatLevel,
      Optional<Refusal> changesRefused,
      FailingKeys failingKeys,
      List<Stall> stalls,
      List<WorkStatus> work) {
    public Around {
      controllers = List.copyOf(controllers);
      stalls = List.copyOf(stalls);
      work = List.copyOf(work);
    }

    /** The environment of a node without long work. */
    public Around(
        List<Controller> controllers,
        Optional<Duration> diskRefuses,
        Measured measured,
        Optional<Instant> certificateExpires,
        int formatLevel,
        Optional<Refusal> changesRefused,
        FailingKeys failingKeys,
        List<Stall> stalls) {
      this(
          controllers,
          diskRefuses,
          measured,
          certificateExpires,
          formatLevel,
          changesRefused,
          failingKeys,
          stalls,
          List.of());
    }

    /** The environment of a node without stalls and long work. */
    public Around(
        List<Controller> controllers,
        Optional<Duration> diskRefuses,
        Measured measured,
        Optional<Instant> certificateExpires,
        int formatLevel,
        Optional<Refusal> changesRefused,
        FailingKeys failingKeys) {
      this(
          controllers,
          diskRefuses,
          measured,
          certificateExpires,
          formatLevel,
          changesRefused,
          failingKeys,
          List.of(),
          List.of());
    }

    /** The environment of a node that can unwrap all its keys. */
    public Around(
        List<Controller> controllers,
        Optional<Duration> diskRefuses,
        Measured measured,
        Optional<Instant> certificateExpires,
        int formatLevel,
        Optional<Refusal> changesRefused) {
      this(
          controllers,
          diskRefuses,
          measured,
          certificateExpires,
          formatLevel,
          changesRefused,
          FailingKeys.NONE);
    }

    /** The environment of a node without TLS. */
    public Around(List<Controller> controllers, Optional<Duration> diskRefuses, Measured measured) {
      this(
          controllers,
          diskRefuses,
          measured,
          Optional.empty(),
          /* formatLevel= */ 0,
          Optional.empty());
    }
  }

  /**
   * The keys that a node failed to unwrap at its last attempt. It may still have them in memory.
   *
   * @param ofRegion whether the keys of its disk are among them
   * @param ofSubjects the number of subjects whose keys are
   */
  public record FailingKeys(boolean ofRegion, int ofSubjects) {
    public static final FailingKeys NONE = new FailingKeys(/* ofRegion= */ false, 0);
  }

  /**
   * The health of a controller, as the node observes it.
   *
   * @param at its port for servers
   * @param silent time since its last answer; zero if it answered the latest health check
   * @param certificateExpires empty without TLS, or if the controller has not said so
   * @param votes those of both directories when it last answered; empty if it has not said so
   * @param stalls those of all controllers that it reaches
   */
  public record Controller(
      Address at,
      Duration silent,
      Optional<Instant> certificateExpires,
      List<DirectoryVotes> votes,
      List<Stall> stalls) {
    public Controller {
      votes = List.copyOf(votes);
      stalls = List.copyOf(stalls);
    }

    /** A controller that knows of no stalls. */
    public Controller(
        Address at,
        Duration silent,
        Optional<Instant> certificateExpires,
        List<DirectoryVotes> votes) {
      this(at, silent, certificateExpires, votes, List.of());
    }

    /** A controller that has not said who votes. */
    public Controller(Address at, Duration silent, Optional<Instant> certificateExpires) {
      this(at, silent, certificateExpires, List.of());
    }

    /** A controller without TLS. */
    public Controller(Address at, Duration silent) {
      this(at, silent, Optional.empty());
    }
  }
}
