/**
 * The JVM of a simulation. While it loads the product's classes, it redirects their uses of the
 * outside world to stand-ins, as {@link dev.isochrone.chaos.world.jvm.Environment} lists them. So
 * the product has no switch for simulations, and pays nothing for them.
 */
@NullMarked
package dev.isochrone.chaos.world.jvm;

import org.jspecify.annotations.NullMarked;
