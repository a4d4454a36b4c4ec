/** Encryption at rest: the keys of a region, and the keys outside the cluster that wrap them. */
@NullMarked
package dev.isochrone.server.encryption;

import org.jspecify.annotations.NullMarked;
