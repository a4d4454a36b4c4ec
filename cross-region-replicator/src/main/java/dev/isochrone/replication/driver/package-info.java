/**
 * Runs the outgoing links of the partitions that this node leads, and the inbox of its incoming
 * links, on a {@link dev.isochrone.replication.driver.LinkLoop}.
 */
@NullMarked
package dev.isochrone.replication.driver;

import org.jspecify.annotations.NullMarked;
