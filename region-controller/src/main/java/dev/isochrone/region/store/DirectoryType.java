package dev.isochrone.region.store;

import dev.isochrone.region.directory.CommandResult;
import java.util.function.BiFunction;

/**
 * Defines one of the two directories that controllers replicate with Raft: the global one, or that
 * of their own region. It has the directory's empty state, its apply function, and the codecs of
 * its commands ({@code C}) and states ({@code S}).
 *
 * @param kind number in the checkpoint, so that the directories can't be confused; 1 to 255
 * @param empty state before the first command
 * @param apply a pure function
 */
public record DirectoryType<C, S>(
    int kind,
    S empty,
    BiFunction<S, C, CommandResult<S>> apply,
    Codec<C> commands,
    Codec<S> states) {}
