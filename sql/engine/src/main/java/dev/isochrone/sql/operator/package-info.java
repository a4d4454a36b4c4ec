/** The nodes of plans. Each pulls rows from its inputs, on the thread of its run. */
@NullMarked
package dev.isochrone.sql.operator;

import org.jspecify.annotations.NullMarked;
