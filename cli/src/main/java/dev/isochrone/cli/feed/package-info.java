/** The commands that follow changes: {@code watch} and {@code feed}. */
@NullMarked
package dev.isochrone.cli.feed;

import org.jspecify.annotations.NullMarked;
