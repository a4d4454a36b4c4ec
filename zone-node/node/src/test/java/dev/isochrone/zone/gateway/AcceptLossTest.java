package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.GatewayFixture.done;
import static dev.isochrone.zone.gateway.GatewayFixture.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.wire.cluster.LossAcceptance;
import dev.isochrone.zone.links.LinkOrders;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.partition.loss.LossCommand;
import dev.isochrone.zone.store.record.Lineage;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator gives up changes only if they can't return, and no other home has served them. */
class AcceptLossTest {
  private GatewayFixture node;

  @BeforeEach
  void open() throws IOException {
    node = GatewayFixture.open();
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void acceptLoss_rowsReturnByThemselves_isRefused() {
    node.replica.reportLoss(new Origin(2), 5, /* replaced= */ true);

    assertThat(refusal(accept(FormatFeature.ROW_RESTORE.level())).message())
        .contains("return once all regions answer");
    assertThat(done(accept(FormatFeature.ROW_RESTORE.level() - 1))).containsExactly(0);
  }

  @Test
  void acceptLoss_homesHaveMovedBeforeLevel3_isRefused() {
    node.replica.reportLoss(new Origin(2), 5, /* replaced= */ true);
    Directory before = node.gateway.directory();
    HomeOverrides moved = new HomeOverrides(Bytes.EMPTY, new TreeMap<>(), HomeVersions.NONE.next());
    node.learnOf(
        new Directory(
            2, before.cluster(), before.regions(), before.tables(), before.domains(), moved));

    assertThat(refusal(accept(FormatFeature.ROW_RESTORE.level() - 1)).message())
        .contains("upgrade finalize");
  }

  @Test
  void acceptLoss_disksAreTooOld_acceptsOnlyTheirAge() {
    done(
        node.replica.propose(
            new LossCommand.RolledBack(
                new Lineage.Loss(
                    new Origin(2),
                    5,
                    HlcTimestamp.MIN,
                    /* isTooOld= */ true,
                    Lineage.Skipped.UNKNOWN))));

    assertThat(done(accept(FormatFeature.ROW_RESTORE.level()))).containsExactly(0);
    assertThat(node.replica.metadata().lineage().loss())
        .contains(new Lineage.Loss(new Origin(2), 5));
  }

  private CompletableFuture<Outcome<NavigableSet<Integer>>> accept(int formatLevel) {
    return new LinkOrders(
            node.localNode(),
            node.gateway,
            partition -> Optional.of(node.replica),
            () -> {},
            () -> formatLevel)
        .acceptLoss(new LossAcceptance(TwoRegions.EU, Optional.empty()));
  }
}
