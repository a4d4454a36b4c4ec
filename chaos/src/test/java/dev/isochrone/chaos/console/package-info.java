/** The console in a real browser, and its measurement. */
@NullMarked
package dev.isochrone.chaos.console;

import org.jspecify.annotations.NullMarked;
