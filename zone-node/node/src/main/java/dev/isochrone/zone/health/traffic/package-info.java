/**
 * Observes the requests that a node serves. The node keeps a uniform sample of the last ten
 * seconds, and computes hot keys and the load of partitions from it on request, so that counting
 * does not slow requests down.
 */
@NullMarked
package dev.isochrone.zone.health.traffic;

import org.jspecify.annotations.NullMarked;
