package dev.isochrone.model.home;

import java.util.Locale;

/** Why a home has moved. The numbers are stored on disk. */
public enum MoveReason {
  OPERATOR(1),
  FOLLOWS_USERS(2),
  FAILOVER(3),
  FAILBACK(4),
  /** A region was removed from the cluster. */
  REMOVAL(5);

  private final int number;

  MoveReason(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** For people: {@code follows users}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
