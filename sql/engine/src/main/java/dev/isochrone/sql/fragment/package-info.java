/** The parts of plans that travel to partitions, and what runs them there: docs/adr/0094. */
@NullMarked
package dev.isochrone.sql.fragment;

import org.jspecify.annotations.NullMarked;
