/**
 * Reacts to the load that nodes report: gives rows another home, evens out the load of a region,
 * and advises on its size. A change of homes or leaders pauses writes, so the policies act only on
 * load that has lasted. The policies are pure; the drivers ask the nodes and make the changes.
 */
@NullMarked
package dev.isochrone.region.load;

import org.jspecify.annotations.NullMarked;
