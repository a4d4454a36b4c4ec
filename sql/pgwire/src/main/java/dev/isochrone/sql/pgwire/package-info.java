/**
 * Version 3.0 of PostgreSQL's protocol, on blocking sockets. {@link
 * dev.isochrone.sql.pgwire.SqlServer} gives each connection a thread, which passes its messages to
 * a session.
 */
@NullMarked
package dev.isochrone.sql.pgwire;

import org.jspecify.annotations.NullMarked;
