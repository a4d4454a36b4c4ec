/** The commands that export and verify the audit log. */
@NullMarked
package dev.isochrone.cli.audit;

import org.jspecify.annotations.NullMarked;
