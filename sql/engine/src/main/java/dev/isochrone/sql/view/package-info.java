/**
 * Fills materialized views, and keeps continuous ones current. A continuous view follows the feed
 * of its source, and commits its rows together with the feed's token, so no change counts twice.
 */
@NullMarked
package dev.isochrone.sql.view;

import org.jspecify.annotations.NullMarked;
