/** The requests, pages and tokens of feeds: docs/developing/feeds.md. */
@NullMarked
package dev.isochrone.model.feed;

import org.jspecify.annotations.NullMarked;
