/** The service for erasures. */
@NullMarked
package dev.isochrone.zone.erasure.grpc;

import org.jspecify.annotations.NullMarked;
