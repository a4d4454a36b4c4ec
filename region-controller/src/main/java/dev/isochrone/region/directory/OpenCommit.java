package dev.isochrone.region.directory;

import java.util.Optional;

/**
 * A staged commit that has not ended. Its tables name it in their {@code LoadState}.
 *
 * @param step the number of the gateway's last change to its set of tables. After the decision, it
 * rises whenever the patches must be applied again
 * @param fence the home version whose freezes enforce this state; 0 if there is none yet
 * @param isSealed whether all rows are written, and strong reads wait for the publication
 * @param decision present once the commit can't be rolled back any more
 */
public record OpenCommit(int step, int fence, boolean isSealed, Optional<Decision> decision) {

  /** What a decided commit will publish. */
  public interface Decision {
    boolean changesDefinitions();

    boolean canBePublishedIn(GlobalDirectoryState state);
  }

  public boolean isDecided() {
    return decision.isPresent();
  }
}
