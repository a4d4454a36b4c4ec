/** What the sessions of a node do, and what their statements have cost. It holds no constants. */
@NullMarked
package dev.isochrone.sql.activity;

import org.jspecify.annotations.NullMarked;
