/**
 * Decides which controllers vote in the directories, and when a directory has lost its majority:
 * docs/adr/0057. Pure.
 */
@NullMarked
package dev.isochrone.region.votes;

import org.jspecify.annotations.NullMarked;
