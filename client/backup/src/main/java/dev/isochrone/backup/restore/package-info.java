/**
 * Restores tables, users and grants from backups. A restore replays the saved rows as plain writes,
 * which can be repeated, and sets the definitions of SQL last. Start with {@code Restore}.
 */
@NullMarked
package dev.isochrone.backup.restore;

import org.jspecify.annotations.NullMarked;
