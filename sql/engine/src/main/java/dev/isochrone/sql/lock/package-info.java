/** The table and advisory locks of a session, and how long each lasts. */
@NullMarked
package dev.isochrone.sql.lock;

import org.jspecify.annotations.NullMarked;
