/**
 * Feeds: queries over the history of this region's replicas. {@code Feeds} asks each partition for
 * a {@code FeedPart}, and {@code FeedMerge} makes a page of the parts. A node keeps nothing between
 * two requests, because the consumer's token has its position in the changes of each region.
 */
@NullMarked
package dev.isochrone.zone.feed;

import org.jspecify.annotations.NullMarked;
