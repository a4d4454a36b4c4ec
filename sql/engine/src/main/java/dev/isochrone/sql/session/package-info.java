/**
 * The state of one client between its statements: its transaction, settings, prepared statements
 * and cursors. Start at {@link dev.isochrone.sql.session.Session}.
 */
@NullMarked
package dev.isochrone.sql.session;

import org.jspecify.annotations.NullMarked;
