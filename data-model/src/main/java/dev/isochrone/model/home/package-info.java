/** Moves of homes: which rows move, where they are, and what happened (docs/adr/0035). */
@NullMarked
package dev.isochrone.model.home;

import org.jspecify.annotations.NullMarked;
