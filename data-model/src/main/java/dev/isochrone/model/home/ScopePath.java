package dev.isochrone.model.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import java.util.Optional;

/**
 * A set of rows that move to another home together (a <b>scope</b>), and the wider scopes that
 * contain it. There are three levels: a partition key lies within a value of the home column, which
 * lies within the rows that the table's home rule gives to a region. For example, the key of
 * customer 7 lies within the country {@code DE}, which the rule gives to eu-west.
 *
 * <p>The directory knows keys and values only by their <b>tokens</b>, which are hashes, so it can't
 * apply the home rule to them. With the wider scopes, it can find the present home of a key all the
 * same.
 *
 * @param value the token of a key's home value, if the rule has a single column
 * @param ruleHome the region that the rule gives; empty if the rows name a removed region
 */
public record ScopePath(ScopeId scope, Optional<Bytes> value, Optional<Region> ruleHome) {}
