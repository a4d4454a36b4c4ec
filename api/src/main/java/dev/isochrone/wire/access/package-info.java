/** Users, roles and grants on the wire, and the credentials of callers. */
@NullMarked
package dev.isochrone.wire.access;

import org.jspecify.annotations.NullMarked;
