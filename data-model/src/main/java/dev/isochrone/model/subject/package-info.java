/** Subjects: sets of rows that are sealed with a key of their own, so that they can be erased. */
@NullMarked
package dev.isochrone.model.subject;

import org.jspecify.annotations.NullMarked;
