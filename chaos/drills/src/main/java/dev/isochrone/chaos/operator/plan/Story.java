package dev.isochrone.chaos.operator.plan;

import static dev.isochrone.chaos.operator.plan.Script.BRIEFLY;
import static dev.isochrone.chaos.operator.plan.Script.FOR_NODES;
import static dev.isochrone.chaos.operator.plan.Script.PATIENTLY;

import dev.isochrone.chaos.operator.plan.Shape.Node;
import dev.isochrone.chaos.operator.plan.Shape.Region;
import dev.isochrone.chaos.operator.plan.Step.Verb;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A sequence of commands and faults that the random operator, a drill, plays on a cluster. Each
 * constant writes its steps into a {@link Script}. The drill runs in rounds. A round has one main
 * story, and several side stories that overlap with it. To teach the operator an operation, add a
 * side story.
 *
 * <p>Stories stay within what the product promises to survive, whichever of their commands are
 * refused. Only main stories destroy data, and a round has one of them. A story ends at its first
 * refused command, so a step may rely on the commands before it. Its pauses of servers and cuts of
 * the network end with it; servers that it has killed stay down until {@code isochrone status} says
 * to start them.
 *
 * <p>In the steps, {@code BRIEFLY}, {@code PATIENTLY} and {@code FOR_NODES} say how long a command
 * is repeated before it counts as refused. {@code await(5, 15)} waits 5 to 15 seconds. {@code
 * wide()} is the region with three replicas, and {@code region(a, b)} picks any region
 * <i>except</i> a and b.
 */
public enum Story {
  /** Partitions change while one node is down. Then another node is lost for good. */
  REPLACE(Role.MAIN) {
    @Override
    void write(Script script) {
      Region region = script.wide();
      Node away = script.pick(region.nodes());
      Node lost =
          script.pick(
              region.nodes().stream().filter(node -> !node.zone().equals(away.zone())).toList());
      script.add(Verb.KILL, away.server());
      script.split(PATIENTLY, region);
      if (script.flip()) {
        script.add(Verb.EMPTY_DISK, lost.server());
      } else {
        script.provideSpare(region, lost);
        script.add(Verb.DISCARD, lost.server());
      }
      script.add(Verb.START, away.server());
      script.replace(lost);
    }
  },

  /** A node starts with an older copy of its disk. Later it gets an empty one, as it should. */
  OLDER_NODE(Role.MAIN) {
    @Override
    void write(Script script) {
      Node node = script.pick(script.wide().nodes());
      script.add(Verb.COPY_DISK, node.server());
      script.await(5, 15);
      script.add(Verb.REVERT_DISK, node.server());
      script.await(20, 30);
      script.add(Verb.EMPTY_DISK, node.server());
      script.replace(node);
    }

    // A node with an older disk has forgotten log entries. That is harmless only while the other
    // two nodes run, so no side story may disturb them.
    @Override
    Set<Story> excludes() {
      return Set.of(KILL, PAUSE, CUT, FAILOVER, DRAIN);
    }
  },

  /** A controller loses its disk. */
  CONTROLLER_DISK(Role.MAIN) {
    @Override
    void write(Script script) {
      script.await(0, 20);
      script.add(Verb.EMPTY_DISK, script.region().controller());
    }
  },

  /** A region fails while its rows move over a link that is down. */
  FAILOVER_DURING_MOVE(Role.MAIN) {
    @Override
    void write(Script script) {
      Region region = script.region();
      Region target = script.region(region);
      script.pauseLink(region, target);
      script.run(PATIENTLY, "home move %s %s --to %s --wait 0", Step.TABLE, region, target);
      script.await(1, 3);
      script.add(Verb.KILL, region);
      script.failOver(region, script.region(region, target));
    }

    @Override
    Set<Story> excludes() {
      return Set.of(FAILOVER);
    }
  },

  /** The nodes of a failed-over region return long before its controller. */
  RETURN_WITHOUT_CONTROLLER(Role.MAIN) {
    @Override
    void write(Script script) {
      Region region = script.region();
      script.run(PATIENTLY, "region leases --off");
      script.add(Verb.KILL, Step.nodesOf(region.name()));
      script.add(Verb.KILL, region.controller());
      script.run(PATIENTLY, "region failover %s", region);
      script.await(5, 12);
      script.add(Verb.START, Step.nodesOf(region.name()));
      script.await(35, 45);
      script.add(Verb.START, region.controller());
      script.failBack(region);
    }

    @Override
    Set<Story> excludes() {
      return Set.of(FAILOVER);
    }
  },

  /** A region is destroyed, failed over, and restored from older copies of its disks. */
  OLDER_REGION(Role.MAIN) {
    @Override
    void write(Script script) {
      Region region = script.region(script.wide());
      script.add(Verb.COPY_DISK, region);
      script.await(5, 15);
      script.add(Verb.KILL, region);
      script.failOver(region, script.region(region));
      script.add(Verb.REVERT_DISK, region);
      script.add(Verb.START, region);
      script.failBack(region);
    }

    // No side story may change nodes, homes or leases after the disks were copied. Otherwise the
    // restored region would serve by outdated ones.
    @Override
    Set<Story> excludes() {
      return Set.of(FAILOVER, DRAIN, MOVE, LEASES);
    }
  },

  /** The heir of a failed-over region is lost before it has the late writes. */
  HEIR_LOST(Role.MAIN) {
    @Override
    void write(Script script) {
      Region heir = script.region(script.wide());
      Region region = script.region(heir);
      String nodes = Step.nodesOf(region.name()); // Without its vote, no region can be forgotten.
      script.pauseLink(region, heir);
      script.add(Verb.KILL, nodes);
      script.failOver(region, heir);
      script.add(Verb.KILL, heir);
      script.add(Verb.START, nodes);
      script.run(PATIENTLY, "region failover %s", heir);
      script.forget(heir);
      script.failBack(region);
    }

    @Override
    Set<Story> excludes() {
      return Set.of(FAILOVER);
    }
  },

  /**
   * A cut-off region is forgotten while its lease still runs. Then one of the two remaining voting
   * controllers loses its disk.
   */
  FORGET(Role.MAIN) {
    @Override
    void write(Script script) {
      Region region = script.region(script.wide());
      script.run(PATIENTLY, "region leases --length 30s");
      script.add(Verb.CUT, region);
      script.forget(region);
      script.await(10, 15);
      script.add(Verb.EMPTY_DISK, script.region(region).controller());
    }

    @Override
    Set<Story> excludes() {
      return Set.of(FAILOVER);
    }
  },

  /** A region leaves as planned. */
  REMOVE(Role.MAIN) {
    @Override
    void write(Script script) {
      script.await(0, 20);
      script.run(PATIENTLY, "region remove %s --yes", script.region(script.wide()));
    }
  },

  /** A region joins, and becomes a home. */
  ADD(Role.WHEN_DUE) {
    @Override
    void write(Script script) {
      String added = script.newRegion();
      script.add(Verb.ADD_REGION, added);
      script.await(15, 30);
      script.run(PATIENTLY, "home move %s %s --to %s", Step.TABLE, script.region(), added);
    }
  },

  /** One server after another gets this build, and the upgrade ends. */
  UPGRADE(Role.WHEN_DUE) {
    @Override
    void write(Script script) {
      for (Region region : script.regions()) {
        script.add(Verb.UPGRADE, region.controller());
        for (Node node : region.nodes()) {
          script.add(Verb.UPGRADE, node.server());
          script.await(5, 10);
        }
      }
      script.run(FOR_NODES, "upgrade finalize");
    }
  },

  SPLIT(Role.SIDE) {
    @Override
    void write(Script script) {
      script.split(BRIEFLY, script.region());
    }
  },

  MERGE(Role.SIDE) {
    @Override
    void write(Script script) {
      script.merge(BRIEFLY, script.region());
    }
  },

  DRAIN(Role.SIDE) {
    @Override
    void write(Script script) {
      Region region = script.region();
      Node node = script.pick(region.nodes());
      script.provideSpare(region, node);
      script.run(FOR_NODES, "node drain %s", node.id());
      script.add(Verb.DISCARD, node.server());
      script.run(PATIENTLY, "node remove %s", node.id());
    }
  },

  MOVE(Role.SIDE) {
    @Override
    void write(Script script) {
      Region home = script.region();
      String rows = (script.flip() ? "--from " : "") + home;
      script.run(BRIEFLY, "home move %s %s --to %s", Step.TABLE, rows, script.region(home));
      script.await(0, 10);
      script.run(BRIEFLY, "home move %s %s --to %s", Step.TABLE, rows, script.region());
    }
  },

  FAILOVER(Role.SIDE) {
    @Override
    void write(Script script) {
      Region region = script.region();
      Verb end = script.fail(region);
      script.failOver(region, script.region(region));
      script.add(end, region);
      script.failBack(region);
    }
  },

  LEASES(Role.SIDE) {
    @Override
    void write(Script script) {
      script.run(BRIEFLY, "region leases %s", script.pick(List.of("--length 10s", "--off")));
    }
  },

  ROTATE(Role.SIDE) {
    @Override
    void write(Script script) {
      Region region = script.region();
      script.run(BRIEFLY, "encryption enable %s --key %s", region, Step.KEY);
      script.run(BRIEFLY, "encryption rotate %s", region);
    }
  },

  /** Runs {@code accept-loss}, which must do no harm where nothing was lost. */
  ACCEPT_LOSS(Role.SIDE) {
    @Override
    void write(Script script) {
      script.run(BRIEFLY, "replication accept-loss --from %s", script.region());
    }
  },

  FINALIZE(Role.SIDE) {
    @Override
    void write(Script script) {
      script.run(BRIEFLY, "upgrade finalize");
    }
  },

  KILL(Role.SIDE) {
    @Override
    void write(Script script) {
      script.interrupt(Verb.KILL, Verb.START, script.server());
    }
  },

  PAUSE(Role.SIDE) {
    @Override
    void write(Script script) {
      script.interrupt(Verb.PAUSE, Verb.RESUME, script.server());
    }
  },

  CUT(Role.SIDE) {
    @Override
    void write(Script script) {
      script.interrupt(
          Verb.CUT, Verb.RECONNECT, script.flip() ? script.server() : script.region().name());
    }
  };

  /** When the planner chooses a story. */
  enum Role {
    /** In turn with the other main stories. */
    MAIN,
    /** As the main story, if the cluster needs it: an upgrade is due, or regions are missing. */
    WHEN_DUE,
    /** At random, beside a main story. */
    SIDE
  }

  private final Role role;

  Story(Role role) {
    this.role = role;
  }

  Role role() {
    return role;
  }

  abstract void write(Script script);

  /** Returns the side stories that must not run beside this one. */
  Set<Story> excludes() {
    return Set.of();
  }

  /** Returns whether a region may leave, or lose all its disks. */
  public boolean endsRegion() {
    return this == OLDER_REGION || this == HEIR_LOST || this == FORGET || this == REMOVE;
  }

  /**
   * Returns whether all regions stay in the cluster and keep their writes. If not, transactions may
   * be torn.
   */
  public boolean keepsWrites() {
    return !endsRegion()
        && this != FAILOVER_DURING_MOVE
        && this != RETURN_WITHOUT_CONTROLLER
        && this != FAILOVER;
  }

  /**
   * Returns whether no transaction can be torn: either no write is lost, or the failover goes to
   * the region's standby, which loses only whole transactions.
   */
  public boolean keepsTransactionsWhole() {
    return keepsWrites() || this == RETURN_WITHOUT_CONTROLLER;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
