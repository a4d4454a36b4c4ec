package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import java.io.IOException;
import java.util.OptionalLong;

/**
 * The member's log is missing or does not match its state. A member without its log and votes must
 * not return under its old id, because it could vote twice in a term.
 */
public final class LogLostException extends IOException {
  private static final long serialVersionUID = 1;

  private final long from;

  LogLostException(GroupId group, LogPosition durable) {
    super(
        "group "
            + group
            + " has state up to "
            + durable
            + ", but no log: this member's data is lost");
    this.from = -1;
  }

  LogLostException(GroupId group, LogPosition durable, long from) {
    super(
        "group "
            + group
            + " has state up to "
            + durable
            + ", but its log starts at "
            + from
            + ": the entries between them were purged, so this member's data is lost");
    this.from = from;
  }

  /**
   * The first index of the log; empty if the log is missing. If there is an index, the votes and
   * the log are intact, and the member can continue from another member's state that reaches up to
   * this index.
   */
  public OptionalLong logStart() {
    return from < 0 ? OptionalLong.empty() : OptionalLong.of(from);
  }
}
