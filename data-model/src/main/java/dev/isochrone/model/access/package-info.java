/** Who may do what: users, roles and grants, and the rights that they give to a caller. */
@NullMarked
package dev.isochrone.model.access;

import org.jspecify.annotations.NullMarked;
