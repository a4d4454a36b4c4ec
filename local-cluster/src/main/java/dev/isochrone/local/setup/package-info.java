/** Starts a cluster for a test, a benchmark or a training, in this JVM or as processes. */
@NullMarked
package dev.isochrone.local.setup;

import org.jspecify.annotations.NullMarked;
