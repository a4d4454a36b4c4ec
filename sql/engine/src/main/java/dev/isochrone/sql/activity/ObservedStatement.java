package dev.isochrone.sql.activity;

/**
 * The successful calls of one statement at one node.
 *
 * @param emptyCalls those that have returned or changed no row
 */
public record ObservedStatement(
    String user, String shape, long calls, long emptyCalls, Footprint footprint) {}
