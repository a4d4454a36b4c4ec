/** Restores tables, users and grants from backups: docs/adr/0085. */
@NullMarked
package dev.isochrone.backup.restore;

import org.jspecify.annotations.NullMarked;
