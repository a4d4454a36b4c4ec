/**
 * Region controllers. They hold the global directory, which all regions share, and the directory of
 * their own region. {@link dev.isochrone.region.RegionController} is the entry point.
 *
 * <p>Assumptions: the controllers of a region are fixed when the region is created. A controller
 * that lost its disk returns as a new member of the Raft groups. Reads and writes of rows don't
 * wait for controllers, unless region leases are on.
 */
@NullMarked
package dev.isochrone.region;

import org.jspecify.annotations.NullMarked;
