/** The data keys of subjects, as a node holds them. */
@NullMarked
package dev.isochrone.server.subject;

import org.jspecify.annotations.NullMarked;
