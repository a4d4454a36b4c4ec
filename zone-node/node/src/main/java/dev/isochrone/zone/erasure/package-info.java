/**
 * Erases the rows of a prefix. An erasure is a deletion whose cause makes each replica drop the
 * row's conflict records, and hide the row's earlier versions in history.
 */
@NullMarked
package dev.isochrone.zone.erasure;

import org.jspecify.annotations.NullMarked;
