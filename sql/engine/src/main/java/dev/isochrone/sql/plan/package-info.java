/**
 * What plans consist of, and what they run in.
 *
 * <p>A plan is a tree of operators, each a {@code Node}, whose expressions are {@code Scalar}s. An
 * {@code Execution} is one run of a plan. It keeps all values of the current rows in numbered slots
 * ({@code ValueSlot}): nodes fill them, and scalars read them. These nodes and slots have nothing
 * to do with those of the cluster.
 */
@NullMarked
package dev.isochrone.sql.plan;

import org.jspecify.annotations.NullMarked;
