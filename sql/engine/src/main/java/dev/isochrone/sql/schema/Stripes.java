package dev.isochrone.sql.schema;

import java.util.UUID;

/**
 * Divides ids among homes. Integers go to them in turn, {@value #WIDTH} at a time. Stored claims
 * depend on these functions, so they can never change.
 */
public final class Stripes {
  public static final int WIDTH = 1_024;

  private Stripes() {}

  /** The position of an id's home among so many. */
  public static int of(long id, int homes) {
    return Math.floorMod(Math.floorDiv(id, WIDTH), homes);
  }

  public static int of(UUID id, int homes) {
    return Math.floorMod(id.getMostSignificantBits() ^ id.getLeastSignificantBits(), homes);
  }
}
