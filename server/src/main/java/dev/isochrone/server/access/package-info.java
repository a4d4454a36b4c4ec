/**
 * Identifies callers by certificate, password or token, and checks their requests against the
 * grants.
 */
@NullMarked
package dev.isochrone.server.access;

import org.jspecify.annotations.NullMarked;
