/** {@code isochrone partition}: shows and splits partitions. */
@NullMarked
package dev.isochrone.cli.partition;

import org.jspecify.annotations.NullMarked;
