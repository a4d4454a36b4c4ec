package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.world.cluster.Draws;
import java.sql.SQLException;
import java.util.List;

/**
 * Serializable transactions that book a room if a search finds no booking. No key forbids a second
 * booking, so a phantom would leave one.
 */
public final class Rooms implements Workload {
  private static final int ROOMS = 2;

  @Override
  public void create(Session session) throws SQLException {
    session.run(
        "CREATE TABLE bookings (id serial PRIMARY KEY, room int NOT NULL) WITH (locality = 'by-row')");
    if (Draws.oneIn(2)) {
      session.run("CREATE INDEX ON bookings (room)");
    }
  }

  @Override
  public void play(Session session) throws SQLException {
    int room = Draws.below(ROOMS);
    session.transact(
        "SERIALIZABLE",
        () -> {
          List<String> bookings = session.run("SELECT id FROM bookings WHERE room = " + room);
          assertThat(bookings).as("the bookings of one room").hasSizeLessThan(2);
          session.run(
              bookings.isEmpty()
                  ? "INSERT INTO bookings (room) VALUES (%s)".formatted(room)
                  : "DELETE FROM bookings WHERE id = " + bookings.get(0));
        });
  }

  @Override
  public void check(Session session) throws SQLException {
    assertThat(session.run("SELECT room FROM bookings"))
        .as("the bookings of one room")
        .doesNotHaveDuplicates();
  }
}
