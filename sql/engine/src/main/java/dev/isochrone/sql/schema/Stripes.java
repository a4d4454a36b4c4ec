package dev.isochrone.sql.schema;

import java.util.UUID;

/**
 * Divides ids among the homes of a table with a locality. The home that an id gets here is its
 * arbiter, the region that decides whether the id is still free. A regional sequence gives each
 * region only the ids for which that region is the arbiter itself.
 *
 * <p>Integers go to the homes in turn, in <b>stripes</b> of {@value #WIDTH}. With two homes, the
 * first has 0 to 1023, the second 1024 to 2047, and so on. Stored claims depend on these functions,
 * so they can never change.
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
