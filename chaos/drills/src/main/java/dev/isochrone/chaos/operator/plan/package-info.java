/** Chooses the steps of the random operator from a seed and the cluster's shape. Pure. */
@NullMarked
package dev.isochrone.chaos.operator.plan;

import org.jspecify.annotations.NullMarked;
