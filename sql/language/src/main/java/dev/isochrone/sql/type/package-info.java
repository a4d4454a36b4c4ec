/** PostgreSQL's types: their values, texts, bytes, order and casts. */
@NullMarked
package dev.isochrone.sql.type;

import org.jspecify.annotations.NullMarked;
