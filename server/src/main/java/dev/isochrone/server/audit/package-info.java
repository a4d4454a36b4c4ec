/** The audit log: who did what to which table from where, in records that are chained by hashes. */
@NullMarked
package dev.isochrone.server.audit;

import org.jspecify.annotations.NullMarked;
