/** {@code isochrone demo}: three regions in one JVM, and a guided tour in SQL. */
@NullMarked
package dev.isochrone.cli.demo;

import org.jspecify.annotations.NullMarked;
