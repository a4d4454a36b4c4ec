package dev.isochrone.placement;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import java.util.Arrays;
import java.util.Optional;

/**
 * The state of a region on its way out of the cluster, either by a planned removal or because it
 * was declared lost. The region takes no more writes, and its rows get new homes once all other
 * regions have the same versions of them.
 *
 * @param sharedUpTo all other regions have the region's versions up to this time; {@link
 *     HlcTimestamp#MAX} unless the region was lost
 */
public record Departure(Region region, Origin origin, Stage stage, HlcTimestamp sharedUpTo) {

  /** How far a departure has come. It only moves forward. The numbers are stored on disk. */
  public enum Stage {
    /** The region takes no more writes, and sends its last changes. */
    LEAVING(1),
    /**
     * The other regions take nothing more from the region, and exchange the versions that they have
     * received from it.
     */
    LOST(2),
    /**
     * All other regions have the same versions of the region's rows, and these rows have new homes.
     */
    REMOVED(3);

    private final int number;

    Stage(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }

    /** Finds the stage with this number; empty if a newer release added it. */
    public static Optional<Stage> numbered(int number) {
      return Arrays.stream(values()).filter(stage -> stage.number == number).findAny();
    }
  }

  /** The departure of a region that still runs. */
  public static Departure leaving(Region region, Origin origin) {
    return new Departure(region, origin, Stage.LEAVING, HlcTimestamp.MAX);
  }

  /** This departure at its end. */
  public Departure ended() {
    return new Departure(region, origin, Stage.REMOVED, sharedUpTo);
  }

  /** Whether the region's rows still wait for new homes. */
  public boolean isPending() {
    return stage != Stage.REMOVED;
  }

  /** Whether the region was declared lost; also after its removal. */
  public boolean wasLost() {
    return stage == Stage.LOST || !sharedUpTo.equals(HlcTimestamp.MAX);
  }

  /** Whether the other regions have no links to and from the region any more. */
  public boolean isSealed() {
    return stage != Stage.LEAVING;
  }
}
