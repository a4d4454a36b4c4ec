package dev.isochrone.model.geography;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Region;
import java.util.Map;
import java.util.SortedMap;

/**
 * Distances on a sphere, computed with the haversine formula (R. W. Sinnott, "Virtues of the
 * haversine", Sky and Telescope, 1984), which is accurate for short distances too. The earth
 * deviates from a sphere by a third of a percent, which does not matter for choosing a region. Uses
 * {@link StrictMath}, so that every machine gets the same result.
 */
public final class GreatCircle {

  private GreatCircle() {}

  /**
   * The region nearest to a location. Ties are decided by name.
   *
   * @param places at least one region
   */
  public static Region nearest(SortedMap<Region, Coordinates> places, Coordinates to) {
    Region nearest = places.firstKey();
    double least = Double.POSITIVE_INFINITY;
    for (Map.Entry<Region, Coordinates> place : places.entrySet()) {
      double haversine = haversine(place.getValue(), to);
      if (haversine < least) {
        least = haversine;
        nearest = place.getKey();
      }
    }
    return nearest;
  }

  /** The haversine of the angle between two locations, 0 to 1. It grows with their distance. */
  public static double haversine(Coordinates from, Coordinates to) {
    double across = squaredSine(radians(to.longitude()) - radians(from.longitude()));
    double along = squaredSine(radians(to.latitude()) - radians(from.latitude()));
    double shrink =
        StrictMath.cos(radians(from.latitude())) * StrictMath.cos(radians(to.latitude()));
    return Math.min(1, along + shrink * across);
  }

  /** The squared sine of half the angle. */
  private static double squaredSine(double angle) {
    double sine = StrictMath.sin(angle / 2);
    return sine * sine;
  }

  private static double radians(int microdegrees) {
    return microdegrees * (StrictMath.PI / (180.0 * Coordinates.PER_DEGREE));
  }
}
