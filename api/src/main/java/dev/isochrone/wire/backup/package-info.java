/** What backups read of a cluster beside its rows. */
@NullMarked
package dev.isochrone.wire.backup;

import org.jspecify.annotations.NullMarked;
