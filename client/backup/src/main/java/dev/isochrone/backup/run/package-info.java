/**
 * Takes a continuous backup. For each table it scans the rows as of one moment, and follows the
 * feed from there. Both together are a <b>chain</b>. Start with {@code BackupWriter}.
 */
@NullMarked
package dev.isochrone.backup.run;

import org.jspecify.annotations.NullMarked;
