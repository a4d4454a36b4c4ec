package dev.isochrone.zone.boot;

import dev.isochrone.model.Region;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.zone.security.grpc.Delegations;
import java.util.function.Supplier;

/** What the console needs of its node to act for a caller. */
public record FrontEnd(
    NodeEntry self,
    Region region,
    Supplier<Directory> directory,
    AccessControl access,
    Delegations delegations,
    SqlLayer sql) {}
