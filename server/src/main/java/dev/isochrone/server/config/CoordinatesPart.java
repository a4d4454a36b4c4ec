package dev.isochrone.server.config;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.model.Coordinates;
import java.math.BigDecimal;

/**
 * The location of a region in a configuration file.
 *
 * @param latitude in degrees, north positive, with at most six decimals
 * @param longitude in degrees, east positive, with at most six decimals
 */
public record CoordinatesPart(BigDecimal latitude, BigDecimal longitude) {
  private static final int DECIMALS = 6;

  public CoordinatesPart {
    required(latitude, "latitude");
    required(longitude, "longitude");
    // Checks the ranges of both values.
    var _ = new Coordinates(micros(latitude), micros(longitude)).latitude();
  }

  /** The coordinates as a file has them. */
  public static CoordinatesPart of(Coordinates coordinates) {
    return new CoordinatesPart(degrees(coordinates.latitude()), degrees(coordinates.longitude()));
  }

  /** The coordinates as a value. */
  public Coordinates toCoordinates() {
    return new Coordinates(micros(latitude), micros(longitude));
  }

  private static int micros(BigDecimal degrees) {
    try {
      return degrees.movePointRight(DECIMALS).intValueExact();
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException(
          degrees + " is invalid; write degrees with at most " + DECIMALS + " decimals", e);
    }
  }

  private static BigDecimal degrees(int micros) {
    BigDecimal degrees = BigDecimal.valueOf(micros, DECIMALS).stripTrailingZeros();
    return degrees.scale() < 0 ? degrees.setScale(0) : degrees;
  }
}
