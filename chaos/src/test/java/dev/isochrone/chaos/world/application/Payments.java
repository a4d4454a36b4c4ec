package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.isochrone.chaos.world.cluster.Commands;
import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Failovers;
import dev.isochrone.chaos.world.cluster.Patience;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.model.Region;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Inserts that a failover may lose, and shipments that copy them into another region. No shipment
 * may outlive its payment. {@code isochrone lost} must list exactly the payments that are gone, and
 * bring them back.
 */
public final class Payments implements Workload {
  private static final Pattern REFERENCE = Pattern.compile("payment-\\d+");

  private static final String PAY =
      "INSERT INTO payments (reference, sql_home) VALUES ('%1$s', '%2$s') RETURNING id";
  private static final String PAY_AT_TILL =
      PAY + "; UPDATE tills SET last_payment = '%1$s' WHERE region = '%2$s'";

  private final Map<String, Payment> acknowledged = new TreeMap<>();
  private final Set<String> refused = new TreeSet<>();
  private final Map<Region, Long> latest = new TreeMap<>();
  private final Failovers failovers;
  private final Commands commands;
  private int count;

  private record Payment(Region home, long nanos) {}

  public Payments(Failovers failovers, Commands commands) {
    this.failovers = failovers;
    this.commands = commands;
  }

  @Override
  public void create(Session session) throws SQLException {
    session.run(
        """
        CREATE TABLE payments (id bigserial PRIMARY KEY, reference text NOT NULL) WITH (locality = 'by-row');
        CREATE TABLE shipments (id bigserial PRIMARY KEY, payment bigint NOT NULL) WITH (locality = 'by-row');
        CREATE TABLE tills (region text PRIMARY KEY, last_payment text) WITH (locality = 'by-row')\
        """);
    for (Region region : Shape.REGIONS) {
      session.run("INSERT INTO tills (region, sql_home) VALUES ('%1$s', '%1$s')".formatted(region));
    }
  }

  @Override
  public void play(Session session) throws SQLException {
    switch (Draws.below(7)) {
      case 0, 6 ->
          session.run(
              "INSERT INTO shipments (payment) SELECT id FROM payments WHERE id = "
                  + latest.getOrDefault(Draws.oneOf(Shape.REGIONS), 0L));
      case 1 -> checkShipments(session);
      case 2 -> pay(session, PAY_AT_TILL, List.of(session.region(), Draws.oneOf(Shape.REGIONS)));
      case 3 -> pay(session, PAY_AT_TILL, List.of(session.region()));
      default -> pay(session, PAY, List.of(session.region()));
    }
  }

  private void pay(Session session, String statements, List<Region> homes) throws SQLException {
    Map<String, Region> rows = new LinkedHashMap<>();
    homes.forEach(home -> rows.put("payment-" + ++count, home));
    try {
      long id =
          session.number(
              rows.entrySet().stream()
                  .map(row -> statements.formatted(row.getKey(), row.getValue()))
                  .collect(Collectors.joining("; ")));
      rows.forEach((reference, home) ->
          acknowledged.put(reference, new Payment(home, Scheduler.current().nanos())));
      latest.put(session.region(), id);
    } catch (SQLException e) {
      if (!Session.isDoubt(e)) {
        refused.addAll(rows.keySet());
      }
      throw e;
    }
  }

  private static void checkShipments(Session session) throws SQLException {
    assertThat(
            session.run(
                "SELECT payment FROM shipments WHERE payment NOT IN (SELECT id FROM payments)"))
        .as("shipments of lost payments")
        .isEmpty();
  }

  @Override
  public void check(Session session) throws SQLException {
    checkShipments(session);
    List<String> present = session.run("SELECT reference FROM payments");
    assertThat(present).as("the payments").doesNotHaveDuplicates();
    assertThat(present).filteredOn(refused::contains).as("payments that were refused").isEmpty();
    Set<String> owed =
        Maps.filterValues(
                acknowledged,
                payment -> !failovers.mayHaveForgotten(payment.home(), payment.nanos()))
            .keySet();
    assertThat(Sets.difference(owed, Set.copyOf(present)))
        .as("payments that have vanished")
        .isEmpty();
  }

  @Override
  public void repair(Session session) {
    if (failovers.hasReturned()) {
      List<String> present = new ArrayList<>();
      session.insist(
          "the check before the replay",
          Patience.USUAL,
          () -> {
            checkShipments(session);
            present.addAll(session.run("SELECT reference FROM payments"));
          });
      replayLost(session.region(), present);
    }
  }

  private void replayLost(Region region, List<String> present) {
    for (JsonNode lost : commands.insist(region, "lost list -o json").json().path("transactions")) {
      String id = lost.path("id").asText();
      Commands.Result shown = commands.insist(region, "lost show " + id + " -o json");
      String written = shown.json().findValues("row").toString();
      List<String> payments = REFERENCE.matcher(written).results().map(MatchResult::group).toList();
      assertThat(payments)
          .filteredOn(present::contains)
          .as("present, but listed as lost: %s", shown.output())
          .isEmpty();
      commands.insist(
          region, payments.isEmpty() ? "lost drop " + id : "lost replay " + id + " --overwrite");
    }
  }
}
