/** Checkers for transactions: list appends, bank totals and phantoms. */
@NullMarked
package dev.isochrone.chaos.check.transaction;

import org.jspecify.annotations.NullMarked;
