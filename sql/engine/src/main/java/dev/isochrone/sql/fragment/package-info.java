/**
 * The parts of plans that travel to partitions, and what runs them there. A fragment carries all
 * that it needs, and runs in pages that keep no state. So a partition needs no session or schema,
 * and another leader can run the next page.
 */
@NullMarked
package dev.isochrone.sql.fragment;

import org.jspecify.annotations.NullMarked;
