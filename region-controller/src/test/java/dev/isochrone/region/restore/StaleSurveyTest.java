package dev.isochrone.region.restore;

import static dev.isochrone.region.directory.Places.EU;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.isochrone.consensus.GroupConfig;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.region.config.RegionControllerConfig;
import dev.isochrone.region.directory.Generation;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.homes.HomeFixture;
import dev.isochrone.region.load.BalanceConfig;
import dev.isochrone.region.load.ScaleConfig;
import dev.isochrone.region.membership.ControllerRoster;
import dev.isochrone.region.votes.ControllerReport;
import dev.isochrone.region.votes.Seat;
import dev.isochrone.region.votes.Survey;
import dev.isochrone.server.Stalls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class StaleSurveyTest {
  private static final NodeId SELF = new NodeId("only");
  private static final Endpoint AT = new Endpoint(SELF, "127.0.0.1", 1);

  private final Logger logger = (Logger) LoggerFactory.getLogger(DirectoryRestore.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @AfterEach
  void detach() {
    logger.detachAppender(log);
  }

  @Test
  void advance_surveyFromBeforeTheClusterWasCreated_raisesNoAlarm() throws IOException {
    log.start();
    logger.addAppender(log);
    DirectoryRestore<?, ?> restore = restoreOfAnExistingCluster();

    restore.advance(survey(Seat.Role.EMPTY));
    restore.advance(survey(Seat.Role.LEADER));
    assertThat(warnings()).isEmpty();

    restore.advance(survey(Seat.Role.EMPTY));
    restore.advance(survey(Seat.Role.EMPTY));
    assertThat(warnings()).singleElement().asString().contains("the global directory is lost");
  }

  /** Leaves out those of tests that run at the same time. */
  private List<String> warnings() {
    return List.copyOf(log.list).stream()
        .filter(event -> event.getThreadName().equals(Thread.currentThread().getName()))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private static Survey survey(Seat.Role role) {
    Seat seat = new Seat(SELF, role, Generation.FIRST, 1, List.of(SELF));
    var report =
        new ControllerReport(
            "test", Optional.empty(), new InstanceId("0".repeat(32)), AT, seat, seat, List.of());
    return new Survey(Map.of(SELF, EU), Map.of(SELF, report), /* hasEarlierRelease= */ false);
  }

  @SuppressWarnings("NullAway") // Until the wait for disks ends, it needs no log and no network.
  private static DirectoryRestore<?, ?> restoreOfAnExistingCluster() {
    var entries =
        List.of(
            new RegionControllerConfig.ControllerEntry(
                SELF, EU, AT, new Endpoint(SELF, AT.host(), 2), /* votes= */ true));
    var config =
        new RegionControllerConfig(
            SELF,
            Path.of("unused"),
            "test",
            entries,
            GroupConfig.DEFAULT,
            Duration.ofSeconds(1),
            RegionControllerConfig.REPLACE_AFTER,
            BalanceConfig.DEFAULT,
            ScaleConfig.DEFAULT,
            RegionControllerConfig.ListenAddresses.of(SELF, entries),
            Optional.empty());
    var roster = new ControllerRoster(config, null);
    var plane = new HomeFixture().controlPlane(new Stalls(SELF, () -> 0));
    return new DirectoryRestore<>(
        new GlobalRestore(config, plane, roster, null, null),
        null,
        roster,
        () -> Survey.NONE,
        null,
        () -> 0);
  }
}
