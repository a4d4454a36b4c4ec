package dev.isochrone.backup.archive;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * In a backup, the changes of a table's healthy homes, saved while some of its other homes are
 * away.
 *
 * <p>A backup keeps a table as a {@link Chain}: its rows as of one moment (the <b>base</b>),
 * followed by their changes. The chain advances only when all homes do. So without a branch, the
 * outage of one home would keep the later rows of all homes out of the backup. A branch follows a
 * second feed that leaves out the away regions, and has files of its own.
 *
 * @param without the away regions, whose changes the branch lacks
 * @param chain has no base, but continues the table's chain from the moment {@link Chain#from}
 */
public record Branch(int tableId, Set<Region> without, Chain chain) {
  public Branch {
    without = Collections.unmodifiableSortedSet(new TreeSet<>(without));
  }

  public Branch with(Chain other) {
    return new Branch(tableId, without, other);
  }

  public boolean isOpen() {
    return chain.stage() != Chain.Stage.ENDED;
  }

  /**
   * Returns the table with a further chain, which has the files of the continued chain and then
   * those of this branch. The new chain is first in the list, and {@code SavedTable.chainAt}
   * prefers later ones. So it serves only the moments that no chain with all homes has.
   */
  SavedTable addTo(SavedTable table) {
    Optional<Chain> joined =
        table
            .chainAt(chain.from())
            .map(trunk ->
                new Chain(
                    chain.id(),
                    chain.stage(),
                    trunk.from(),
                    chain.upTo(),
                    chain.lastChange(),
                    Bytes.EMPTY,
                    Bytes.EMPTY,
                    chain.files().after(trunk.fileNames())));
    return table.with(Stream.concat(joined.stream(), table.chains().stream()).toList());
  }
}
