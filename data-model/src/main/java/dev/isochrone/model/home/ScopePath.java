package dev.isochrone.model.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import java.util.Optional;

/**
 * A set of rows that move together (a scope), and the wider scopes that contain it: a partition key
 * lies within a value of the home column, which lies within the rows that the home rule gives to a
 * region. The directory knows keys only by their tokens, which are hashes. With the wider scopes,
 * it can find the present home of a key all the same.
 *
 * @param value the token of a key's home value, if the rule has a single column
 * @param ruleHome the region that the rule gives; empty if the rows name a removed region
 */
public record ScopePath(ScopeId scope, Optional<Bytes> value, Optional<Region> ruleHome) {}
