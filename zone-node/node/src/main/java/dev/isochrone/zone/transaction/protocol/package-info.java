/** What coordinators, participants and recovery share: their messages, routes and limits. */
@NullMarked
package dev.isochrone.zone.transaction.protocol;

import org.jspecify.annotations.NullMarked;
