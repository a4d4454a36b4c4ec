package dev.isochrone.zone.boot;

import dev.isochrone.model.Region;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.zone.security.grpc.Delegations;
import java.util.function.Supplier;

/**
 * What the web console needs of the node on which it runs, to act for a caller.
 *
 * @param delegations calls other nodes in the caller's name
 */
public record FrontEnd(
    NodeEntry self,
    Region region,
    Supplier<Directory> directory,
    AccessControl access,
    Delegations delegations,
    SqlLayer sql) {}
