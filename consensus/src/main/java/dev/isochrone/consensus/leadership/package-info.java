/**
 * Confirms leadership with a majority. All implementations of a group share this package. It uses
 * no clocks: timeouts come from {@link dev.isochrone.consensus.leadership.Timeouts}.
 */
@NullMarked
package dev.isochrone.consensus.leadership;

import org.jspecify.annotations.NullMarked;
