package dev.isochrone.sql.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.sql.store.MemoryStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A text that is parsed again reuses its plan, and yet means what it would mean if it were new. */
class RepeatedTextsTest {
  private static final String GET = "SELECT * FROM t WHERE k = 1";
  private final TestServer server = TestServer.start(new MemoryStore());
  private RawClient client;

  @BeforeEach
  void createTable() throws IOException {
    client = RawClient.logIn(server.port(), "any");
    client.query("CREATE TABLE t (k int PRIMARY KEY); INSERT INTO t VALUES (1)");
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  private String thrice(String text) throws IOException {
    String first = client.run(text).sync();
    assertThat(List.of(client.run(text).sync(), client.run(text).sync())).containsOnly(first);
    return first;
  }

  @Test
  void text_afterChangesOfTablesAndRoles_followsThem() throws IOException {
    assertThat(thrice(GET)).contains("D(1)");
    client.query("BEGIN; ALTER TABLE t ADD n int DEFAULT 77");
    assertThat(thrice(GET)).contains("77");
    client.query("ROLLBACK");
    assertThat(thrice(GET)).contains("D(1)");
    client.query("CREATE TEMP TABLE t (k int)");
    assertThat(thrice(GET)).contains("SELECT 0");
    client.query("DROP TABLE t; CREATE ROLE guest");
    assertThat(thrice(GET)).contains("D(1)");
    client.query("SET ROLE guest");
    assertThat(thrice(GET)).contains("42501");
  }

  @Test
  void text_inAFailedBlock_isRefused() throws IOException {
    assertThat(thrice(GET)).contains("D(1)");
    client.query("BEGIN; SELECT 1 / 0");
    assertThat(client.parse("", GET).sync()).isEqualTo("E(25P02) Z(E)");
  }

  @Test
  void literals_followTheSettingsAndTheClock() throws IOException {
    String text = "SELECT timestamptz '01/02/2020' AT TIME ZONE 'UTC'";
    client.query("SET timezone = 'Europe/Paris'");
    assertThat(thrice(text)).contains("2020-01-01 23:00");
    client.query("SET timezone = 'Asia/Tokyo'");
    assertThat(thrice(text)).contains("2020-01-01 15:00");
    client.query("SET datestyle = 'ISO, DMY'");
    assertThat(thrice(text)).contains("2020-01-31 15:00");
    assertThat(thrice("SELECT timestamptz 'now' = now() FROM pg_sleep(0.002)")).contains("D(t)");
  }
}
