package dev.isochrone.chaos.world.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Joiner;
import com.google.common.primitives.Bytes;
import dev.isochrone.chaos.world.cluster.Commands;
import dev.isochrone.chaos.world.cluster.Draws;
import dev.isochrone.chaos.world.cluster.Patience;
import dev.isochrone.chaos.world.cluster.Servers;
import dev.isochrone.chaos.world.cluster.Shape;
import dev.isochrone.chaos.world.machine.Machine;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.ResidencyCheck;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.ResidencyCount;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;

/**
 * A table with a residency. No server outside of its domain may receive a row's text, or store a
 * record.
 */
public final class Secrets implements Workload {
  private static final String SECRET = "a resident text";

  private final Region outside = Draws.oneOf(Shape.REGIONS);
  private final List<Region> domain =
      Shape.REGIONS.stream().filter(region -> !region.equals(outside)).toList();
  private final Servers servers;
  private final Commands commands;
  private final Function<Region, Session> sessions;

  private boolean isSeenInside;

  public Secrets(Servers servers, Commands commands, Function<Region, Session> sessions) {
    this.servers = servers;
    this.commands = commands;
    this.sessions = sessions;
  }

  @Override
  public void create(Session unusedSession) throws SQLException {
    byte[] secret = SECRET.getBytes(StandardCharsets.UTF_8);
    for (Machine server : servers.of(outside)) {
      server.setWiretap(message ->
          assertThat(Bytes.indexOf(message, secret))
              .as("a secret in a message to %s", server)
              .isNegative());
    }
    for (Machine server : servers.of(domain.get(1))) {
      server.setWiretap(message -> isSeenInside |= Bytes.indexOf(message, secret) >= 0);
    }
    commands.insist(outside, "residency create inside --regions " + Joiner.on(',').join(domain));
    try (Session inside = sessions.apply(domain.get(0))) {
      inside.insist(
          "a table with a residency",
          Patience.USUAL,
          () ->
              inside.run(
                  """
                  CREATE TABLE secrets (id serial PRIMARY KEY, words text) WITH (locality = 'by-row', residency = 'inside');
                  CREATE INDEX ON secrets (words);
                  INSERT INTO secrets (words) VALUES ('a resident text')\
                  """));
    }
  }

  @Override
  public void play(Session session) throws SQLException {
    if (session.region().equals(outside)) {
      assertThatThrownBy(() -> session.run("SELECT words FROM secrets"))
          .isInstanceOfSatisfying(
              SQLException.class,
              e ->
                  assertThat("42501".equals(e.getSQLState()) || Session.isTemporary(e))
                      .as("%s", e)
                      .isTrue());
    } else {
      session.run(
          Draws.oneOf(
              List.of(
                  "INSERT INTO secrets (words) VALUES ('" + SECRET + "')",
                  "UPDATE secrets SET sql_home = '%s' WHERE id %% 3 = 0"
                      .formatted(Draws.oneOf(domain)),
                  "SELECT count(*) FROM secrets WHERE words = '" + SECRET + "'",
                  "DELETE FROM secrets WHERE id % 5 = 0",
                  "REINDEX TABLE secrets")));
    }
  }

  @Override
  public void check(Session session) {
    assertThat(isSeenInside).as("whether a wiretap can see the text at all").isTrue();
    try (IsochroneClient client = servers.connect(session.region())) {
      TableSpec table = client.directory().table(client.table("secrets").name()).orElseThrow();
      for (RegionEntry region : client.directory().regions().values()) {
        for (NodeEntry node : region.nodes().values()) {
          assertThat(new ResidencyCheck(client).count(node, table))
              .as("the records of %s", node.id())
              .noneMatch(ResidencyCount::isOutside);
        }
      }
    } catch (RefusedException e) {
      throw new AssertionError(e);
    }
  }
}
