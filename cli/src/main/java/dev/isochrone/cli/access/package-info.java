/** The commands for users, roles, grants and logins. */
@NullMarked
package dev.isochrone.cli.access;

import org.jspecify.annotations.NullMarked;
