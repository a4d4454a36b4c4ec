package dev.isochrone.region.homes;

import dev.isochrone.region.directory.GlobalDirectoryCommand;
import java.time.Instant;

/**
 * The part of a command that makes a change of homes, such as a move or a failover, safe to repeat.
 * The controllers keep a history of such changes.
 *
 * @param id 1 to 64 characters. If the history already has a change with this id, the request is a
 *     repetition and changes nothing
 * @param homeVersion the version that the caller knew. If the rows have moved since, the change is
 *     refused with {@code CONDITION_FAILED}, so that a late repetition never undoes a newer move
 * @param time when the change was requested, for the history; stored in milliseconds
 */
public record HomeRequest(String id, int homeVersion, Instant time) {
  public HomeRequest {
    int max = GlobalDirectoryCommand.REQUEST_CHARACTERS_MAX;
    if (id.isEmpty() || id.length() > max) {
      throw new IllegalArgumentException("a request id must have 1 to " + max + " characters");
    } else if (homeVersion < 0) {
      throw new IllegalArgumentException("invalid home version " + homeVersion);
    }
    time = Instant.ofEpochMilli(time.toEpochMilli());
  }
}
