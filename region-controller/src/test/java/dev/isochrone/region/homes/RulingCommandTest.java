package dev.isochrone.region.homes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RulingCommandTest {
  private static final TransactionId ID =
      new TransactionId(new HlcTimestamp(7), new Origin(1), new NodeId("a"));
  private static final Ruling COMMIT = new Ruling(new HlcTimestamp(9));

  private GlobalDirectoryState state =
      GlobalDirectoryState.EMPTY.change(next -> next.cluster = Optional.of(Places.CLUSTER));

  @Test
  void propose_transactionHasARuling_keepsIt() {
    assertThat(apply(propose(COMMIT, 0)).ruling()).contains(COMMIT);
    long version = state.version();

    assertThat(apply(propose(Ruling.ABORT, 0)).ruling()).contains(COMMIT);
    assertThat(state.version()).isEqualTo(version);
  }

  @Test
  void propose_isOlderThanADrop_recordsNothing() {
    assertThat(apply(propose(Ruling.ABORT, 0)).ruling()).isPresent();
    assertThat(apply(new RulingCommand.Drop(ID)).drops()).isEqualTo(1);
    assertThat(apply(new RulingCommand.Drop(ID)).drops()).isEqualTo(1);

    assertThat(apply(propose(COMMIT, 0)).ruling()).isEmpty();
    assertThat(apply(propose(COMMIT, 1)).ruling()).contains(COMMIT);
  }

  @Test
  void propose_directoryWasRestoredSince_recordsNothing() {
    state = state.forNextGeneration();

    assertThat(apply(propose(COMMIT, 0)).ruling()).isEmpty();
  }

  private static RulingCommand propose(Ruling ruling, long drops) {
    return new RulingCommand.Propose(new Ruling.Proposal(ID, ruling, drops, 0));
  }

  private Ruling.Answer apply(RulingCommand command) {
    state = state.apply(command).state();
    return state.rulings().find(ID);
  }
}
