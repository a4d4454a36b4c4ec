package dev.isochrone.chaos.operator.plan;

import java.time.Duration;
import java.util.Locale;

/**
 * One step of a story: of a sequence of commands and faults that a drill plays on a cluster.
 *
 * @param object a command line for {@code RUN}; else the servers: the name of a server or a region,
 *     or {@link #nodesOf} a region
 * @param time how long {@code WAIT} waits, or {@code RUN} repeats a command that is refused for now
 */
public record Step(Verb verb, String object, Duration time) {
  /** The table whose rows the commands move. */
  public static final String TABLE = "drill.rows";

  /** Stands for the URI of the wrapping key in a command line. */
  public static final String KEY = "KEY";

  /** What a step does. */
  public enum Verb {
    WAIT,
    /** Runs a command. If it does not succeed in time, the story ends. */
    RUN,
    KILL,
    /** Ends a {@code KILL} of the same object. */
    START,
    PAUSE,
    /** Ends a {@code PAUSE} of the same object. */
    RESUME,
    /** Drops the traffic with all other servers. Clients still reach both sides. */
    CUT,
    /** Ends a {@code CUT} of the same object. */
    RECONNECT,
    COPY_DISK,
    /** Restarts with the disk of the last {@code COPY_DISK}, for good. */
    REVERT_DISK,
    /** Restarts with an empty disk, for good. */
    EMPTY_DISK,
    /** Ends a node for good, with its disk. */
    DISCARD,
    /** Starts a new node in the zone of this one. */
    DOUBLE,
    /** Starts a new region of one node. */
    ADD_REGION,
    /** Restarts a server with this build. */
    UPGRADE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Creates a step on servers. */
  public Step(Verb verb, String servers) {
    this(verb, servers, Duration.ZERO);
  }

  /** Returns the object that names a region's servers without its controller. */
  public static String nodesOf(String region) {
    return "nodes of " + region;
  }

  @Override
  public String toString() {
    return switch (verb) {
      case WAIT -> "wait " + time.toSeconds() + "s";
      case RUN -> "isochrone " + object;
      default -> verb + " " + object;
    };
  }
}
