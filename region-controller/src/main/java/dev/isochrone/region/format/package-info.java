/** Codecs for directory commands in logs and directory states in checkpoints. */
@NullMarked
package dev.isochrone.region.format;

import org.jspecify.annotations.NullMarked;
