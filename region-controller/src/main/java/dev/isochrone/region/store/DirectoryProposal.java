package dev.isochrone.region.store;

import dev.isochrone.consensus.Proposal;
import dev.isochrone.region.directory.CommandResult;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A command that this controller has proposed to a directory's Raft log. It carries the command's
 * result from the thread that applies the entry back to the proposer.
 *
 * @param <S> the state of the directory
 */
public final class DirectoryProposal<S> implements Proposal {
  private final byte[] entry;
  private final LongPredicate validTerms;

  /** Written by the apply thread; read after the log has reported the entry as applied. */
  private volatile @Nullable CommandResult<S> result;

  DirectoryProposal(byte[] entry, LongPredicate validTerms) {
    this.entry = entry;
    this.validTerms = validTerms;
  }

  @Override
  public byte[] entry() {
    return entry;
  }

  @Override
  public boolean isValidIn(long term) {
    return validTerms.test(term);
  }

  void onApplied(CommandResult<S> commandResult) {
    result = commandResult;
  }

  CommandResult<S> result() {
    CommandResult<S> commandResult = result;
    if (commandResult == null) {
      throw new IllegalStateException("the command has no result yet");
    }
    return commandResult;
  }
}
