/**
 * Erases rows together with their children, their index entries and their shares of materialized
 * views. Start with {@code Cascade}, which has the steps.
 */
@NullMarked
package dev.isochrone.zone.sql.erasure;

import org.jspecify.annotations.NullMarked;
