package dev.isochrone.model.geography;

import java.util.Arrays;

/** The continents. They give a first approximation of the region nearest to a country. */
public enum Continent {
  AFRICA("AF"),
  ANTARCTICA("AN"),
  ASIA("AS"),
  EUROPE("EU"),
  NORTH_AMERICA("NA"),
  OCEANIA("OC"),
  SOUTH_AMERICA("SA");

  /** The two letters in countries.tsv. */
  private final String code;

  Continent(String code) {
    this.code = code;
  }

  static Continent coded(String code) {
    return Arrays.stream(values())
        .filter(continent -> continent.code.equals(code))
        .findAny()
        .orElseThrow(() -> new IllegalStateException("unknown continent code " + code));
  }
}
