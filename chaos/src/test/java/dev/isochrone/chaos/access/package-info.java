/** Access control on running clusters. */
@NullMarked
package dev.isochrone.chaos.access;

import org.jspecify.annotations.NullMarked;
