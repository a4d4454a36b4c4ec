/** The requests, pages and tokens of feeds, which follow the changes of a table. */
@NullMarked
package dev.isochrone.model.feed;

import org.jspecify.annotations.NullMarked;
