package dev.isochrone.sql.activity;

/**
 * The successful calls of one statement at one node. The advice on localities works from their
 * footprints.
 *
 * @param shape the statement's text, with a parameter in the place of each constant
 * @param emptyCalls those that have returned or changed no row
 * @param footprint how the statement finds and writes rows, regardless of where these live
 */
public record ObservedStatement(
    String user, String shape, long calls, long emptyCalls, Footprint footprint) {}
