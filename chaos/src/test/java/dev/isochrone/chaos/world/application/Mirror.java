package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Failovers;
import dev.isochrone.chaos.world.cluster.Patience;
import dev.isochrone.chaos.world.cluster.Servers;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.chaos.world.machine.Program;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A consumer of a feed, which builds a copy of a table whose rows change and move. Changes must
 * come once and in order, and the copy must equal the table in the end.
 */
public final class Mirror implements Workload {
  private static final int ITEMS = 8;

  private final Servers servers;
  private final Failovers failovers;

  /** The last change of each row, since the feed has last begun. */
  private final Map<Key, RowChange> copy = new LinkedHashMap<>();

  private boolean hasAllRows = true;
  private long upToMillis;

  public Mirror(Servers servers, Failovers failovers) {
    this.servers = servers;
    this.failovers = failovers;
  }

  @Override
  public void create(Session session) throws SQLException {
    session.run("CREATE TABLE items (id int PRIMARY KEY, n int) WITH (locality = 'by-row')");
    Thread _ = Program.current().start("mirror", () -> follow(session.region()));
    Patience.await("the first page of a feed", () -> upToMillis > 0);
  }

  private void follow(Region region) throws RefusedException, InterruptedException {
    try (IsochroneClient client = servers.connect(region)) {
      Feed feed = null;
      while (true) {
        try {
          feed = feed == null ? client.table("items").watch() : feed;
          FeedPage page = feed.next(1 + Draws.below(20));
          page.changes().forEach(this::apply);
          upToMillis = page.upTo().millis();
        } catch (RefusedException e) {
          if (e.refusal().code() == RefusalCode.HISTORY_GONE) {
            feed = null;
            copy.clear();
            hasAllRows = false;
          } else if (e.refusal().kind() == RefusalKind.NEVER) {
            throw e;
          }
        }
        Draws.pause(Duration.ofMillis(500));
      }
    }
  }

  private void apply(RowChange change) {
    RowChange last = copy.put(change.key(), change);
    if (last != null) {
      assertThat(change.version()).as("the version after %s", last).isGreaterThan(last.version());
      if (!failovers.concerns(0, Scheduler.current().nanos())) {
        assertThat(change.before()).as("the row before %s", change).isEqualTo(last.after());
      }
    }
  }

  @Override
  public void play(Session session) throws SQLException {
    int id = Draws.below(ITEMS);
    session.run(
        switch (Draws.below(7)) {
          case 2 -> "UPDATE items SET n = n + 1 WHERE id <> " + id;
          case 0 -> "DELETE FROM items WHERE id = " + id;
          case 1 ->
              "UPDATE items SET sql_home = '%s' WHERE id = %s"
                  .formatted(Draws.oneOf(Shape.REGIONS), id);
          default ->
              "INSERT INTO items VALUES (%s, 0) ON CONFLICT (id) DO UPDATE SET n = items.n + 1"
                  .formatted(id);
        });
  }

  @Override
  public void check(Session session) throws SQLException {
    long end = Program.current().millis();
    Patience.await("the feed of the items", () -> upToMillis > end);
    List<String> mirrored =
        copy.values().stream()
            .filter(change -> change.after().isPresent())
            .map(Mirror::describe)
            .toList();
    List<String> rows = session.run("SELECT id, n FROM items");
    assertThat(rows).as("the items of a mirror").containsAll(mirrored);
    if (hasAllRows) {
      assertThat(mirrored).as("the items of a mirror").containsExactlyInAnyOrderElementsOf(rows);
    }
  }

  private static String describe(RowChange change) {
    Document row = change.after().orElseThrow();

    return KeyText.format(change.key()).replaceAll(".*/", "")
        + " "
        + row.getLong(row.fields().firstKey());
  }
}
