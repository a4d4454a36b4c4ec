/** The cluster as the SQL engine sees it: its store, over this node's transactions and gateway. */
@NullMarked
package dev.isochrone.zone.sql;

import org.jspecify.annotations.NullMarked;
