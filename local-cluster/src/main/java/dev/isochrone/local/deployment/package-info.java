/** Local clusters whose servers are processes: see {@link LocalDeployment}. */
@NullMarked
package dev.isochrone.local.deployment;

import org.jspecify.annotations.NullMarked;
