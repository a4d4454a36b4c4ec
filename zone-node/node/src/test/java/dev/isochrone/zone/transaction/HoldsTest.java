package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Holds the accounts before any has been written. */
class HoldsTest {
  private final TwoBanks banks = new TwoBanks();
  private final int accounts = banks.directory.table(TwoBanks.ACCOUNTS).orElseThrow().id();

  @AfterEach
  void close() {
    banks.close();
  }

  @Test
  void hold_controllersAreAway_stopsWritersUntilTheHomeVersionRises() {
    banks.controllers = (node, call) -> {};
    assertThat(hold()).isInstanceOf(Outcome.Done.class);

    assertThat(write(TwoRegions.EU, Optional.of(BankFixture.money(1))))
        .isInstanceOf(Outcome.Refused.class);
    assertThat(write(TwoRegions.ASIA, Optional.of(BankFixture.money(1))))
        .isInstanceOf(Outcome.Refused.class);
    PartitionMetadata.Time time = banks.eu.replicas.get(1).metadata().time();
    assertThat(time.announced().resolved()).isEqualTo(time.announced().closed());

    banks.controllers = (node, call) -> call.run();
    banks.pass(Duration.ofSeconds(1));
    assertThat(List.of(banks.eu, banks.asia)).allMatch(TwoBanks.Node::isClean);
    assertThat(write(TwoRegions.EU, Optional.of(BankFixture.money(1))))
        .isInstanceOf(Outcome.Done.class);
  }

  @Test
  void hold_rowWasWrittenOrDeleted_isRefused() {
    assertThat(write(TwoRegions.ASIA, Optional.of(BankFixture.money(1))))
        .isInstanceOf(Outcome.Done.class);
    assertThat(hold()).isInstanceOf(Outcome.Refused.class);

    assertThat(write(TwoRegions.ASIA, Optional.empty())).isInstanceOf(Outcome.Done.class);
    assertThat(hold()).isInstanceOf(Outcome.Refused.class);
  }

  private Outcome<Integer> hold() {
    return banks.await(banks.eu.transactions.coordinator().holdUnused(accounts, banks.deadline()));
  }

  private Outcome<Transaction.Committed> write(Region home, Optional<Document> row) {
    Transaction transaction = banks.eu.begin();
    var written =
        transaction.write(BankFixture.name(banks.account(home, 1, 0)), row, banks.deadline());
    assertThat(banks.await(written)).isInstanceOf(Outcome.Done.class);
    return banks.await(transaction.commit(WriteConcern.HOME, banks.deadline()));
  }
}
