/**
 * Feeds: queries over the history of this region's replicas (docs/adr/0084). {@code Feeds} asks
 * each partition for a {@code FeedPart}, and {@code FeedMerge} makes a page of the parts. A node
 * keeps nothing between two requests.
 */
@NullMarked
package dev.isochrone.zone.feed;

import org.jspecify.annotations.NullMarked;
