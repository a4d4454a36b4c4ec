package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.FailoverHarness.FAILED_OVER;
import static dev.isochrone.zone.partition.FailoverHarness.FAILED_OVER_TWICE;
import static dev.isochrone.zone.partition.FailoverHarness.HEIR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.zone.partition.homes.HeirsFirst;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeirsFirstTest {
  private final FailoverHarness regions = new FailoverHarness();

  HeirsFirstTest() {
    regions.old.put(0, Entries.document(1));
  }

  @AfterEach
  void close() {
    regions.close();
  }

  @Test
  void findWait_heirLacksAWrite_holdsItBackFromOthersUntilItsAcknowledgement() {
    assertThat(waitOf(regions.third)).isEmpty();

    regions.old.follow(FAILED_OVER);
    assertThat(waitOf(regions.heir)).isEmpty();
    assertThat(waitOf(regions.third).orElseThrow()).contains("must reach " + HEIR);

    regions.old.apply(new OutboxCommand.PeerAcked(regions.heir.origin, 1));
    assertThat(waitOf(regions.third)).isEmpty();
  }

  @Test
  void receive_heirFailsInTurn_waitsUntilBothEndsKnowThat() {
    regions.third.follow(FAILED_OVER);
    assertThat(regions.third.receive(regions.old)).isInstanceOf(ApplyResult.Refused.class);

    regions.old.follow(FAILED_OVER);
    regions.old.directory = FAILED_OVER_TWICE;
    assertThat(waitOf(regions.third)).isPresent();

    regions.old.follow(FAILED_OVER_TWICE);
    assertThat(waitOf(regions.third)).isEmpty();
    assertThat(regions.third.receive(regions.old)).isInstanceOf(ApplyResult.Refused.class);

    regions.third.follow(FAILED_OVER_TWICE);
    assertThat(regions.third.receive(regions.old)).isInstanceOf(ApplyResult.Received.class);
    assertThat(regions.third.document(0)).isEmpty();
    assertThat(regions.third.losers()).hasSize(1);
  }

  private Optional<String> waitOf(FailoverHarness.Member peer) {
    FailoverHarness.Member old = regions.old;
    return new HeirsFirst(old.region, old.directory, old.metadata())
        .findWait(
            peer.origin, old.store.outbox().slice(0, 1 << 20, /* withCopies= */ false).changes());
  }
}
