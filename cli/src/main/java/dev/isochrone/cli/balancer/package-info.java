/** {@code isochrone balancer}. */
@NullMarked
package dev.isochrone.cli.balancer;

import org.jspecify.annotations.NullMarked;
