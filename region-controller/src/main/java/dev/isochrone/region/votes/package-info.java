/**
 * Decides which controllers vote in the directories, and when a directory has lost its majority.
 * Each region has one vote, and the controllers restore a directory by themselves only if all of
 * them answer: a silent majority may only be cut off, and a restore would then make two
 * directories. Pure.
 */
@NullMarked
package dev.isochrone.region.votes;

import org.jspecify.annotations.NullMarked;
