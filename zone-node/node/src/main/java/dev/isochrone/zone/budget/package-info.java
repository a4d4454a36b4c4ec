/**
 * How a node divides its heap. Limits for single partitions would not bound their sum, so every
 * part is a fraction of the heap.
 */
@NullMarked
package dev.isochrone.zone.budget;

import org.jspecify.annotations.NullMarked;
