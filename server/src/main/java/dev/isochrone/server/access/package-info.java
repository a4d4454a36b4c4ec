/** Identifies callers by certificate, password or token. */
@NullMarked
package dev.isochrone.server.access;

import org.jspecify.annotations.NullMarked;
