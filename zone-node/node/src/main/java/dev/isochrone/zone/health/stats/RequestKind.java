package dev.isochrone.zone.health.stats;

import java.util.Locale;

/** The kinds of requests that are counted separately. */
public enum RequestKind {
  PUT,
  /** A put with a condition. */
  CONDITIONAL_PUT,
  /** A put of some of a row's fields. */
  MERGE,
  /** A write to a mergeable row, such as an addition to a counter. */
  PATCH,
  DELETE,
  CONDITIONAL_DELETE,
  /** A write of a list of rows, even if it has only one, with or without conditions. */
  BATCH,
  /** A get with strong consistency, or with the table's default. */
  GET_STRONG,
  GET_REGION_STRONG,
  GET_LEASED,
  GET_EVENTUAL,
  GET_BOUNDED_STALENESS,
  GET_SESSION,
  /**
   * A get from several regions, a get of the past, or a get with a consistency that this release
   * does not know.
   */
  GET_OTHER,
  /** A scan, from the request to the last page. */
  SCAN,
  OPEN_SESSION,
  /** An operation that this release does not support. */
  OTHER;

  private final String label = name().toLowerCase(Locale.ROOT);

  /** The value of the metric label, for example {@code conditional_put}. */
  public String label() {
    return label;
  }
}
