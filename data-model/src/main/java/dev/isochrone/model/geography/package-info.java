/** Countries, continents and distances, from which rules derive homes. */
@NullMarked
package dev.isochrone.model.geography;

import org.jspecify.annotations.NullMarked;
