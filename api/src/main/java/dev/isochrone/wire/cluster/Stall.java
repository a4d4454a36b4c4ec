package dev.isochrone.wire.cluster;

import java.time.Duration;

/**
 * Work that does not advance, as a server reports it. Its texts have no keys or values of rows.
 *
 * @param where names the work; of several reports with the same name, operators see one
 * @param says the work and the cause, as a sentence without the final period
 * @param next the command to run, or what else to do
 * @param isFailure false if the wait may be intended, or is likely to end by itself
 */
public record Stall(String where, String says, Duration lasted, String next, boolean isFailure) {}
