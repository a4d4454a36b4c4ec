package dev.isochrone.model.request;

import dev.isochrone.model.Version;
import java.util.Optional;

/**
 * A condition on a row that must hold for a write to take effect. The home region evaluates it when
 * it applies the write.
 */
public sealed interface Condition {
  /**
   * The condition that the row has not changed since it was read or shown in a refusal.
   *
   * @param version the version that was seen; empty if the row had never been written
   */
  static Condition on(Optional<Version> version) {
    return version.isPresent() ? new IsVersion(version.get()) : Absent.ABSENT;
  }

  /** No condition. */
  enum None implements Condition {
    NONE
  }

  /** The row must not exist. */
  enum Absent implements Condition {
    ABSENT
  }

  /** The row must exist. Only for multi-master tables; nodes up to 0.3.0 ignore it. */
  enum Present implements Condition {
    PRESENT
  }

  /** The newest version of the row must be this one. */
  record IsVersion(Version version) implements Condition {}
}
