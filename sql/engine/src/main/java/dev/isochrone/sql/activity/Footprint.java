package dev.isochrone.sql.activity;

import java.util.List;
import java.util.Set;

/**
 * The tables that a statement uses, by their OIDs.
 *
 * @param reasons why it needs other regions even if the rows that it names are here
 */
public record Footprint(Set<Integer> read, Set<Integer> written, List<String> reasons) {}
