package dev.isochrone.region.relocation;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.wire.relocation.RelocationOrder;
import java.time.Instant;
import java.util.Optional;

/**
 * A command with which the controllers take a relocation one step further in the directory. A
 * relocation passes the stages {@code COPY} (the homes send their rows to the next holders), {@code
 * SWITCH} (the new placement is in force), {@code DRAIN} (former holders still get the last writes)
 * and {@code FORGET} (they remove their rows).
 *
 * <p>A repetition of a command changes nothing, except that a {@code Begin} which is repeated after
 * the end starts another relocation.
 */
public sealed interface RelocationCommand extends GlobalDirectoryCommand.Feature {
  @Override
  default CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    return new RelocationChanges(state).apply(this);
  }

  @Override
  default Optional<Refusal> checkSupported(GlobalDirectoryState state) {
    return FormatFeature.RELOCATIONS.isOn(state.formatLevel())
        ? Optional.empty()
        : Optional.of(
            Refusal.of(
                RefusalCode.NOT_SUPPORTED,
                "servers may still go back to 0.2.0, which has no relocations. Upgrade all servers, then run 'isochrone upgrade finalize'"));
  }

  @Override
  default boolean isSizeLimited() {
    return this instanceof Begin;
  }

  /** Begins to copy the rows. */
  record Begin(RelocationOrder order) implements RelocationCommand {}

  /**
   * Ends the stage that began at this home version. It has no effect if the relocation is in
   * another stage by now.
   *
   * @param time for the history of homes; stored in milliseconds
   */
  record Advance(int homeVersion, Instant time) implements RelocationCommand {}

  /** Gives the relocation up, unless it has reached the stage {@code SWITCH}. */
  record Cancel(int id) implements RelocationCommand {}
}
