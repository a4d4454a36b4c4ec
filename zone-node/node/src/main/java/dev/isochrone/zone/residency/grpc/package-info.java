/** The service that counts stored records for a check of residency. */
@NullMarked
package dev.isochrone.zone.residency.grpc;

import org.jspecify.annotations.NullMarked;
