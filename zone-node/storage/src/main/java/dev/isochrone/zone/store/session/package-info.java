/**
 * Write sessions as the store keeps them. A client numbers the writes of its session, and the
 * partition keeps their results, so that a repeated write is answered instead of applied twice.
 */
@NullMarked
package dev.isochrone.zone.store.session;

import org.jspecify.annotations.NullMarked;
