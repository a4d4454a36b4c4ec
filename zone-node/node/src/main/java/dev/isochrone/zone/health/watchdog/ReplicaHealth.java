package dev.isochrone.zone.health.watchdog;

import dev.isochrone.consensus.MemberId;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** The watchdog's assessment of a replica. */
public sealed interface ReplicaHealth {
  /** The replica makes progress or has nothing to do. */
  record Healthy() implements ReplicaHealth {}

  /**
   * Members make no progress although entries are available. This is only reported, because the
   * cause may be elsewhere and the partition works without them.
   *
   * @param members this member or, on a leader, responsive followers, each with the time since its
   *     last progress; not empty
   */
  record Lagging(SortedMap<MemberId, Duration> members) implements ReplicaHealth {
    public Lagging {
      members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
      if (members.isEmpty()) {
        throw new IllegalArgumentException("no lagging members");
      }
    }
  }

  /**
   * This leader makes no progress, for a reason that a restart can't remove. It should resign.
   *
   * @param awaited what it waits for, in words
   * @param since for how long it has made no progress
   */
  record Waiting(String awaited, Duration since) implements ReplicaHealth {}

  /** This member can't recover by itself, but others may take over, so its process should end. */
  record Stuck(Cause cause, Duration since) implements ReplicaHealth {}

  /** Why a member is stuck. */
  enum Cause {
    STOPPED("its Raft member stopped unexpectedly"),
    NO_PROGRESS("it leads and has pending work, but commits and applies nothing");

    private final String text;

    Cause(String text) {
      this.text = text;
    }

    /** The cause in words, with the replica as subject. */
    public String text() {
      return text;
    }
  }
}
