package dev.isochrone.server.config;

import static java.util.Objects.requireNonNullElse;

import dev.isochrone.model.table.FollowUsers;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A table's {@link FollowUsers} in a file or on the command line: the settings for moving rows
 * automatically to the region that writes them. Every key may be absent, and is then null.
 */
public record FollowUsersPart(
    FollowUsers.@Nullable Mode mode,
    FollowUsers.@Nullable Unit by,
    @Nullable Duration period,
    @Nullable Integer majority,
    @Nullable Integer writes,
    @Nullable Duration coolDown,
    @Nullable Integer movesPerHour) {

  /** Converts the settings for a file; null if they are the default. */
  static @Nullable FollowUsersPart of(FollowUsers settings) {
    return settings.equals(FollowUsers.OFF)
        ? null
        : new FollowUsersPart(
            settings.mode(),
            settings.unit(),
            settings.period(),
            settings.majorityPercent(),
            settings.writesMin(),
            settings.coolDown(),
            settings.movesPerHourMax());
  }

  /**
   * Replaces those settings for which this part has a key.
   *
   * @throws IllegalArgumentException if a value is out of range; the message names it
   */
  public FollowUsers applyTo(FollowUsers before) {
    return new FollowUsers(
        requireNonNullElse(mode, before.mode()),
        requireNonNullElse(by, before.unit()),
        requireNonNullElse(period, before.period()),
        requireNonNullElse(majority, before.majorityPercent()),
        requireNonNullElse(writes, before.writesMin()),
        requireNonNullElse(coolDown, before.coolDown()),
        requireNonNullElse(movesPerHour, before.movesPerHourMax()));
  }
}
