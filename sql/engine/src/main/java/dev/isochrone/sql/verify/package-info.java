/**
 * Checks indexes and foreign keys against their rows, and repairs indexes. They can differ after a
 * failover has torn a transaction. The rows count as the truth, so a repair never changes one.
 */
@NullMarked
package dev.isochrone.sql.verify;

import org.jspecify.annotations.NullMarked;
