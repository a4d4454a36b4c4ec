/**
 * The random operator: plays overlapping operations and faults on a cluster of processes, lets it
 * recover by the steps that {@code status} names, and checks what clients saw.
 */
@NullMarked
package dev.isochrone.chaos.operator;

import org.jspecify.annotations.NullMarked;
