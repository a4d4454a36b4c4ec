package dev.isochrone.chaos.scenario;

import dev.isochrone.local.proxy.Toxic;
import dev.isochrone.model.table.LeasePolicy;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * A fault that a drill injects for some time, or a change that it makes as an operator. {@link
 * FaultText} defines the text syntax.
 *
 * <p>A <b>round</b> is one pass through all faults of a drill. Regions are given by number: 0 is
 * the region that the text calls A.
 */
public sealed interface Fault {
  /** A fault of some servers. */
  sealed interface OfServers extends Fault {
    ServerSelector targets();
  }

  /** A fault of the network between two groups of servers. */
  sealed interface OfNetwork extends OfServers {
    ServerSelector peers();
  }

  /** Processes are killed (SIGKILL), and started again at the end. */
  record Kill(ServerSelector targets) implements OfServers {}

  /**
   * A server is killed at each step of a protocol, and started again soon. The fault ends when
   * every step has had its kill, or no further step is logged.
   */
  record KillAtSteps(Protocol protocol) implements Fault {
    /** With fewer regions, steps would find no region that can spare a node. */
    @Override
    public int requiredRegions() {
      return 3;
    }
  }

  /**
   * Machines lose their power: processes are killed, and started again at the end without trust in
   * files that may not have been synced.
   */
  record LosePower(ServerSelector targets) implements OfServers {}

  /**
   * Processes are killed and started again with another disk. At the end they get their own disks
   * back.
   */
  record ReplaceDisk(ServerSelector targets, Disk disk) implements OfServers {
    /** The other disk. */
    public enum Disk {
      /** A disk without files. */
      EMPTY,
      /** The server's own disk without logs and rows, as if their volume were missing. */
      WITHOUT_LOGS,
      /** The server's own disk as it was when the round began. */
      OLD
    }
  }

  /**
   * Servers come or go for good. The fault begins when the change has started, and ends when the
   * cluster has adapted to it.
   */
  record ChangeCluster(ServerSelector targets, Change change) implements OfServers {
    /** What happens to each of the servers. */
    public enum Change {
      /** The node is lost with its disk, and a new node takes over its partitions. */
      REPLACE("replace"),
      /** Another node takes over the partitions of the running one, which is then removed. */
      DRAIN("drain"),
      /** A second node starts in its zone, and gets its share of the partitions. */
      ADD("double"),
      /** The server continues with an empty disk for good. */
      LOSE_DISK("lose disk of"),
      /** A new region joins, with as many nodes as the region of these servers has. */
      JOIN("join region like"),
      /** The region of these servers dies until the others keep no more changes for it. */
      OUTLAST("outlast"),
      /** The region of these servers leaves the cluster as planned. */
      REMOVE_REGION("remove region"),
      /** The region of these servers dies for good, and the cluster forgets it. */
      LOSE_REGION("lose region");

      private final String verb;

      Change(String verb) {
        this.verb = verb;
      }

      /** How the change begins in text. */
      String verb() {
        return verb;
      }
    }
  }

  /** An operator changes which region or partition has rows. Regions are numbered: 0 is A. */
  sealed interface ChangeHomes extends Fault {}

  /**
   * The rows that the tables' rules give to a region move to another one, and back at the end.
   *
   * @param waits whether the round waits until the new home serves the rows
   */
  record MoveRows(int from, int to, boolean waits) implements ChangeHomes {
    public MoveRows {
      requireTwoRegions(from, to);
    }

    @Override
    public int requiredRegions() {
      return Math.max(from, to) + 1;
    }
  }

  /**
   * An heir gets the rows of a region, which other faults kill or cut off. The fault ends when the
   * region is back and has handed in its late writes.
   *
   * @param heir empty for the region's standby. Only a failover to the standby keeps transactions
   *     over several regions whole
   */
  record FailOver(int region, OptionalInt heir) implements ChangeHomes {
    public FailOver {
      heir.ifPresent(other -> requireTwoRegions(region, other));
    }

    /** The other regions need a majority of the votes. */
    @Override
    public int requiredRegions() {
      return Math.max(3, Math.max(region, heir.orElse(0)) + 1);
    }
  }

  /** A region gets back the rows that a failover took from it. */
  record FailBack(int region) implements ChangeHomes {
    @Override
    public int requiredRegions() {
      return Math.max(3, region + 1);
    }
  }

  /** Regions need leases to serve their rows. The fault begins when all nodes obey the leases. */
  record UseLeases(Duration length) implements ChangeHomes {
    public UseLeases {
      // The constructor of the settings rejects an invalid length.
      var _ = new LeasePolicy.Settings(length, Duration.ZERO);
    }
  }

  /**
   * The controllers fail a silent region over by themselves. The drill is inconclusive unless they
   * also end a commit in doubt meanwhile.
   */
  record UseAutomaticFailover() implements ChangeHomes {
    @Override
    public int requiredRegions() {
      return 3;
    }
  }

  /**
   * The next partition of a region is split, for good. Begins when all servers serve, and ends with
   * the split.
   */
  record Split(int region) implements ChangeHomes {
    @Override
    public int requiredRegions() {
      return region + 1;
    }
  }

  /** A partition of a region is split, and then merges back. Begins and ends with the merge. */
  record Merge(int region) implements ChangeHomes {
    @Override
    public int requiredRegions() {
      return region + 1;
    }
  }

  private static void requireTwoRegions(int from, int to) {
    if (from == to) {
      throw new IllegalArgumentException("rows need another region as their home, such as B for A");
    }
  }

  /** Processes are killed and started again, one after the other. */
  record RestartInTurn(ServerSelector targets) implements OfServers {}

  /**
   * Wall clocks are set to a wrong time.
   *
   * @param ahead how far they are ahead; negative: behind
   */
  record SetClock(ServerSelector targets, Duration ahead) implements OfServers {
    public SetClock {
      if (ahead.toSeconds() == 0) {
        throw new IllegalArgumentException("a clock must be wrong by at least a second");
      }
    }
  }

  /** Processes are suspended (SIGSTOP), and resumed at the end. */
  record Pause(ServerSelector targets) implements OfServers {}

  /**
   * Connections are closed and refused, as if the servers had crashed.
   *
   * @param oneWay affects only the connections that {@code targets} open, as a firewall does
   */
  record RejectConnections(ServerSelector targets, ServerSelector peers, boolean oneWay)
      implements OfNetwork {
    public RejectConnections {
      requireTwoSides(targets, peers);
    }
  }

  /**
   * Traffic between two groups of servers is delayed, lost or cut.
   *
   * @param oneWay affects only traffic sent by {@code targets}, including its answers; otherwise
   *     both directions
   */
  record DegradeNetwork(ServerSelector targets, ServerSelector peers, boolean oneWay, Toxic toxic)
      implements OfNetwork {
    public DegradeNetwork {
      requireTwoSides(targets, peers);
    }
  }

  private static void requireTwoSides(ServerSelector targets, ServerSelector peers) {
    if (targets.equals(peers)) {
      throw new IllegalArgumentException(
          "both sides are '" + targets + "'; name servers on one side, such as 'leader of A'");
    }
  }

  /** Clients send several times as many requests. */
  record IncreaseLoad(int factor) implements Fault {
    private static final int FACTOR_MAX = 10;

    public IncreaseLoad {
      if (factor < 2 || factor > FACTOR_MAX) {
        throw new IllegalArgumentException("press needs a factor between 2 and " + FACTOR_MAX);
      }
    }
  }

  /**
   * The round waits until the clients of each region get answers again. This keeps a slow recovery
   * from running into the next fault, where both would count as one time without answers.
   */
  record AwaitAnswers() implements Fault {}

  /** Returns how many regions the cluster must have. */
  default int requiredRegions() {
    int ofPeers = this instanceof OfNetwork fault ? fault.peers().requiredRegions() : 1;
    return this instanceof OfServers fault
        ? Math.max(fault.targets().requiredRegions(), ofPeers)
        : 1;
  }

  /** Returns whether servers are started at the end of the fault. */
  default boolean restartsServers() {
    return this instanceof Kill
        || this instanceof KillAtSteps
        || this instanceof LosePower
        || this instanceof ReplaceDisk;
  }

  /**
   * Returns whether the fault waits for the cluster when it begins or ends. The time of the round
   * stands still meanwhile.
   */
  default boolean waitsForCluster() {
    return this instanceof ChangeCluster
        || this instanceof ChangeHomes
        || this instanceof RestartInTurn
        || this instanceof AwaitAnswers
        || this instanceof KillAtSteps;
  }

  /** Returns whether all regions take writes while the cluster changes. */
  default boolean keepsWrites() {
    return this instanceof ChangeCluster change
        && switch (change.change()) {
          case REPLACE, DRAIN, ADD, LOSE_DISK, JOIN -> true;
          case OUTLAST, REMOVE_REGION, LOSE_REGION -> false;
        };
  }

  /** Returns whether the cluster has a region less afterwards. */
  default boolean removesRegion() {
    return this instanceof ChangeCluster change
        && (change.change() == ChangeCluster.Change.REMOVE_REGION
            || change.change() == ChangeCluster.Change.LOSE_REGION);
  }

  /** Returns whether the fault needs proxies between the servers. */
  default boolean needsProxies() {
    return this instanceof OfNetwork;
  }
}
