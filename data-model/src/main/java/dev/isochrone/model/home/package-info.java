/**
 * Moves, failovers and relocations as values: which rows move, where they are, and what happened.
 */
@NullMarked
package dev.isochrone.model.home;

import org.jspecify.annotations.NullMarked;
