/**
 * The record of a drill as pure values: phases, measurements and check results. The history of the
 * clients' operations is not here, but in the module {@code engine}.
 */
@NullMarked
package dev.isochrone.chaos.result;

import org.jspecify.annotations.NullMarked;
