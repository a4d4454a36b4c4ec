/** The commands {@code backup} and {@code restore}. */
@NullMarked
package dev.isochrone.cli.backup;

import org.jspecify.annotations.NullMarked;
