/** What the engine needs of a cluster. A node implements it; tests have one in memory. */
@NullMarked
package dev.isochrone.sql.store;

import org.jspecify.annotations.NullMarked;
