package dev.isochrone.model.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import java.util.Optional;

/**
 * A scope and the wider ones that contain it. With these, the directory finds the present home of a
 * key that it can't see.
 *
 * @param value the token of a key's home value, if the rule has a single column
 * @param ruleHome the region that the rule gives; empty if the rows name a removed region
 */
public record ScopePath(ScopeId scope, Optional<Bytes> value, Optional<Region> ruleHome) {}
