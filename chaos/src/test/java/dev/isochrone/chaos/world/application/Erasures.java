package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.machine.Program;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * People with letters in all regions. Once a person is erased, no read of any moment finds either.
 */
public final class Erasures implements Workload {

  /** Those who are not erased yet, nor being erased. */
  private final List<Person> people = new ArrayList<>();

  private final List<Person> erased = new ArrayList<>();

  /** A person, and a moment at which the person existed. */
  private record Person(long id, Instant moment) {}

  @Override
  public void create(Session session) throws SQLException {
    session.run(
        """
        CREATE TABLE people (id serial PRIMARY KEY, name text) WITH (locality = 'by-row', survive = 'region');
        CREATE TABLE letters (id serial PRIMARY KEY, person int NOT NULL REFERENCES people ON DELETE CASCADE)
          WITH (locality = 'by-row');
        CREATE INDEX ON letters (person)\
        """);
  }

  @Override
  public void play(Session session) throws SQLException {
    if (people.isEmpty() || !Draws.oneIn(3)) {
      add(session);
    } else {
      Person person = people.remove(Draws.below(people.size()));
      try {
        session.run("SELECT * FROM erase('people', %s)".formatted(person.id()));
      } catch (SQLException e) {
        people.add(person);
        throw e;
      }
      erased.add(person);
      checkErased(session, person);
    }
  }

  private void add(Session session) throws SQLException {
    long id =
        session.number(
            """
            WITH person AS (INSERT INTO people (name) VALUES ('Ada') RETURNING id),
              sent AS (INSERT INTO letters (person, sql_home) SELECT id, '%s' FROM person)
            SELECT id FROM person\
            """
                .formatted(Draws.oneOf(Shape.REGIONS)));
    people.add(new Person(id, Instant.ofEpochMilli(Program.current().millis())));
  }

  private static void checkErased(Session session, Person person) throws SQLException {
    for (String when : List.of("", "AS OF SYSTEM TIME '" + person.moment() + "'")) {
      for (String query :
          List.of(
              "SELECT id FROM people %s WHERE id = %s",
              "SELECT id FROM letters %s WHERE person = %s")) {
        String sql = query.formatted(when, person.id());
        assertThat(session.runAsOf(sql).orElse(List.of()))
            .as("after an erasure: %s", sql)
            .isEmpty();
      }
    }
  }

  @Override
  public void check(Session session) throws SQLException {
    for (Person person : erased) {
      checkErased(session, person);
    }
  }
}
