/**
 * The parts of plans that travel to partitions, and what runs them there. A <b>fragment</b> is such
 * a part: a <b>chain</b> of operators above one scan. It carries all that it needs, and runs in
 * <b>pages</b> that keep no state. So a partition needs no session or schema, and another leader
 * can run the next page.
 *
 * <p>At the gateway, {@code Remote} has {@code FragmentWriter} encode the chain. At a partition,
 * {@code FragmentReader} decodes it into a {@code Fragment}, which returns {@code Outputs}.
 *
 * <p>A <b>slot</b> here is a numbered place for one value in a running plan, not a slot of
 * partitions.
 */
@NullMarked
package dev.isochrone.sql.fragment;

import org.jspecify.annotations.NullMarked;
