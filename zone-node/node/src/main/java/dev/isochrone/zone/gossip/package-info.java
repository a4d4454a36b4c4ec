/** Finds failed nodes without controllers. Pure. */
@NullMarked
package dev.isochrone.zone.gossip;

import org.jspecify.annotations.NullMarked;
