package dev.isochrone.zone.partition.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What other threads see while the apply thread is between two changes. */
class OpenTransactionsTest {
  private static final OriginPartition SELF = new OriginPartition(new Origin(1), 0);
  private static final OriginPartition OTHER = new OriginPartition(new Origin(2), 0);
  private static final TransactionId ID =
      new TransactionId(new HlcTimestamp(1), SELF.origin(), new NodeId("a"));

  @Test
  void unconfirmed_commitHasNotRemovedItsPrepareYet_needsADeputy() {
    assertThat(duringCommit(Optional.of(OTHER)).unconfirmed(SELF, ID)).isPresent();
    assertThat(duringCommit(Optional.empty()).unconfirmed(SELF, ID)).isEmpty();
  }

  private static OpenTransactions duringCommit(Optional<OriginPartition> deputy) {
    Deciders deciders = new Deciders(SELF, deputy, 0, /* canAppeal= */ false);
    HlcTimestamp prepared = new HlcTimestamp(2);
    OpenTransactions open = new OpenTransactions();
    open.add(
        new OpenTransactions.Prepared(
            new TransactionCommand.Prepare(ID, 0, deciders, List.of(), List.of()), prepared));
    open.add(
        new OpenTransactions.Verdict(
            new TransactionCommand.Commit(
                ID, deciders, 1, prepared, List.of(OTHER), /* hasAllIntents= */ true),
            prepared.next()));
    return open;
  }
}
