package dev.isochrone.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** The step in which triggers report the writes of all interfaces by notifications. */
final class Triggering {
  private static final String REPORT =
      """
      CREATE FUNCTION report() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF OLD::text IS DISTINCT FROM NEW::text THEN
          PERFORM pg_notify(TG_ARGV[0], concat_ws(' ', TG_TABLE_NAME, TG_OP, OLD.id, NEW.id));
        END IF;
        IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;
        RETURN NEW;
      END $$\
      """;
  private static final List<Step> WRITES =
      List.of(
          Step.INSERT,
          Step.UPDATE,
          Step.DELETE,
          Step.PUT,
          Step.MERGE,
          Step.REMOVE,
          Step.RECOVER,
          Step.WRITE_IN_WITH);

  private Triggering() {}

  static void report(Life life) throws Exception {
    var _ = life.table(any -> life.operator.areAllServing());
    String channel = life.schema() + "_" + life.step();
    StringJoiner triggers = new StringJoiner("; ").add(REPORT).add("LISTEN " + channel);
    for (Relation table : life.present().tables()) {
      triggers.add(
          "CREATE TRIGGER report %s ON %s FOR EACH ROW EXECUTE FUNCTION report(%s)"
              .formatted(
                  life.choose.of("AFTER INSERT OR UPDATE OR DELETE", "BEFORE UPDATE OR DELETE"),
                  table.name(),
                  channel));
    }
    life.require(triggers.toString());
    for (int i = 0; i < 4; i++) {
      life.take(life.choose.of(WRITES));
    }
    Set<String> expected = Set.copyOf(payloads(life.model.sql));
    Set<String> received = new HashSet<>();
    Cluster.patiently()
        .untilAsserted(() -> {
          received.addAll(payloads(life.sql()));
          assertThat(received).as("the notifications").isEqualTo(expected);
        });
    life.require("UNLISTEN *; DROP FUNCTION report CASCADE");
  }

  /** What has arrived since the last call. It sends no request. */
  static List<String> payloads(Sql sql) throws SQLException {
    List<String> payloads = new ArrayList<>();
    PGConnection driver = sql.connection().unwrap(PGConnection.class);
    for (var some = driver.getNotifications(50);
        some.length > 0;
        some = driver.getNotifications(50)) {
      Stream.of(some).map(PGNotification::getParameter).forEach(payloads::add);
    }
    return payloads;
  }
}
