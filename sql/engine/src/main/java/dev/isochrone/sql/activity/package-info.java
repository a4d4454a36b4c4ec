/**
 * What the sessions of a node do, and what their statements have cost. It keeps statements only as
 * shapes, without the values of their literals.
 */
@NullMarked
package dev.isochrone.sql.activity;

import org.jspecify.annotations.NullMarked;
