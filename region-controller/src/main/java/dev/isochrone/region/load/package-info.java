/**
 * Answers the requests that nodes report: gives rows another home, evens out the load of a region
 * (docs/adr/0039), and advises on its size. The policies are pure; the drivers ask the nodes and
 * make the changes.
 */
@NullMarked
package dev.isochrone.region.load;

import org.jspecify.annotations.NullMarked;
