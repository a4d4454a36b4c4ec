/** HTTP pages of a server for monitoring and supervisors: metrics and health. Uses Netty. */
@NullMarked
package dev.isochrone.server.http;

import org.jspecify.annotations.NullMarked;
