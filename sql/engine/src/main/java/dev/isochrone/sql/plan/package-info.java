/**
 * What plans consist of, and what they run in. All values of a running plan are in its numbered
 * slots: nodes fill them, and scalars read them.
 */
@NullMarked
package dev.isochrone.sql.plan;

import org.jspecify.annotations.NullMarked;
