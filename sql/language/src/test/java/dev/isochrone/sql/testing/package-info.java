/** Fixtures for the tests of all SQL modules. */
@NullMarked
package dev.isochrone.sql.testing;

import org.jspecify.annotations.NullMarked;
