/** Relocations: what operators ask for and are told, and its translation to messages. */
@NullMarked
package dev.isochrone.wire.relocation;

import org.jspecify.annotations.NullMarked;
