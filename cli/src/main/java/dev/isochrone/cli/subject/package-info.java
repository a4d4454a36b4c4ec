/** The commands that create and erase subjects. */
@NullMarked
package dev.isochrone.cli.subject;

import org.jspecify.annotations.NullMarked;
