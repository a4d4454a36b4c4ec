/** {@code isochrone shell}: many commands in one process. */
@NullMarked
package dev.isochrone.cli.shell;

import org.jspecify.annotations.NullMarked;
