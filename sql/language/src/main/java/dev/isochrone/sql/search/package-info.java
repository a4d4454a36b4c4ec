/** Text search: tokens, stemming, matches, ranks and headlines. */
@NullMarked
package dev.isochrone.sql.search;

import org.jspecify.annotations.NullMarked;
