package dev.isochrone.chaos.history;

/**
 * What produced a history (the recorded operations and faults of a drill), sufficient to repeat the
 * run.
 *
 * @param drill the name of the drill
 * @param seed the seed of all random decisions
 * @param build the tested build, such as a commit
 */
public record Provenance(String drill, long seed, String build) {}
