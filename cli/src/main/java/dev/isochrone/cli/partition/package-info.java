/** {@code isochrone partition}: shows, splits and merges partitions. */
@NullMarked
package dev.isochrone.cli.partition;

import org.jspecify.annotations.NullMarked;
