package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.zone.transaction.coordinator.Staging;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.PlacedKey;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A node reads a closed table from its own copies, unless they lack some of its writes. */
class ClosedReadsTest extends BankFixture {
  @Test
  void getClosed_copiesHaveAllWrites_callsNobody() {
    HlcTimestamp closedAt = done(commit(transfer(banks.eu, ann, bob))).time();
    banks.pass(Duration.ofSeconds(3));
    banks.sent.clear();

    assertThat(getClosed(closedAt)).containsExactly(9L, 11L, 10L);
    assertThat(banks.sent).isEmpty();
  }

  @Test
  void getClosed_copiesAreBehind_asksTheHomes() {
    banks.unlinked.addAll(banks.eu.replicas);
    HlcTimestamp closedAt = done(commit(transfer(banks.eu, ann, bob))).time();
    banks.pass(Duration.ofSeconds(3));

    assertThat(getClosed(closedAt)).containsExactly(9L, 11L, 10L);
  }

  private List<Long> getClosed(HlcTimestamp closedAt) {
    Transaction reader = banks.asia.beginReadCommitted();
    Staging staging = reader.staging();
    List<PlacedKey> keys = Stream.of(ann, bob, chen).map(this::place).toList();
    List<Long> amounts =
        amounts(done(staging.getClosed(staging.closedView(), keys, closedAt, banks.deadline())));
    reader.rollBack();
    return amounts;
  }
}
