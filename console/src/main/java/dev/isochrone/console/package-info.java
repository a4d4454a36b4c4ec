/** The web console: its files, and the calls of its pages. */
@NullMarked
package dev.isochrone.console;

import org.jspecify.annotations.NullMarked;
