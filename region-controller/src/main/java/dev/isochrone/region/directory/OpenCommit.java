package dev.isochrone.region.directory;

import java.util.Optional;

/**
 * The directory's record of a staged commit that has not ended. Its tables name it in their {@code
 * LoadState}.
 *
 * <p>The gateway first changes the commit's set of tables in numbered steps, and uploads rows. If
 * the commit has patches, the directory then <b>decides</b> it, and the gateway applies the patches
 * to their tables. The commit is <b>sealed</b> once they are written, and its <b>publication</b>
 * makes all of it visible at one moment.
 *
 * @param step the number of the gateway's last change to its set of tables. After the decision, it
 *     rises whenever the patches must be applied again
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
