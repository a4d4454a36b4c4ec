package dev.isochrone.sql.pgwire;

import static dev.isochrone.sql.pgwire.RawClient.encode;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.net.SocketException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/**
 * Sends damaged conversations. The server answers or closes, has no internal error, and serves on.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class ProtocolFuzzTest {
  private static final int CONVERSATIONS = 10;
  private static final short NONE = 0;
  private static final short ONE = 1;
  private static final int[] TYPES = {
    0, 16, 17, 20, 23, 25, 114, 700, 1007, 1082, 1184, 1186, 1700, 2249, 2950, 3802
  };
  private static final List<String> STATEMENTS =
      List.of(
          "SELECT $1",
          "SELECT * FROM t",
          "INSERT INTO t VALUES (1) RETURNING *",
          "",
          "BEGIN",
          "COMMIT",
          "ROLLBACK",
          "SAVEPOINT s",
          "ROLLBACK TO s",
          "DECLARE a CURSOR WITH HOLD FOR TABLE t",
          "FETCH a",
          "MOVE a",
          "CLOSE a",
          "PREPARE a AS SELECT 1",
          "EXECUTE a",
          "DISCARD ALL",
          "SHOW ALL",
          "COPY t FROM STDIN",
          "COPY t FROM STDIN CSV",
          "COPY t FROM STDIN BINARY",
          "COPY t TO STDOUT");

  private final TestServer server = TestServer.start();

  @BeforeAll
  void createTable() throws IOException {
    try (RawClient client = RawClient.logIn(server.port(), "any")) {
      client.query("CREATE TABLE t (n int, s text); INSERT INTO t VALUES (1), (2)");
    }
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @ForSeeds
  void server_afterDamagedMessages_servesOn(long seed) throws IOException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    for (int i = 0; i < CONVERSATIONS; i++) {
      try (RawClient client = new RawClient(server.port())) {
        client.untyped(
            damage(encode(RawClient.VERSION, "user", "u", "options", "-c a.b=1", ""), random));
        for (int messages = random.nextInt(30); messages > 0; messages--) {
          addStep(client, random);
        }
        assertThat(new String(client.finish(), ISO_8859_1)).doesNotContain("CXX000");
      } catch (SocketException e) {
        // The server has closed the connection before it had read everything.
      }
    }
    try (RawClient client = RawClient.logIn(server.port(), "any")) {
      assertThat(client.query("SELECT 1 FROM t LIMIT 1")).isEqualTo("T D(1) C(SELECT 1) Z(I)");
    }
  }

  private static void addStep(RawClient client, RandomGenerator random) {
    String name = random.nextBoolean() ? "" : "a";
    String text = STATEMENTS.get(random.nextInt(STATEMENTS.size()));
    char kind = random.nextBoolean() ? 'S' : 'P';
    byte[] value = new byte[4 * random.nextInt(7)];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) (random.nextInt(3) == 0 ? random.nextInt() : random.nextInt(2));
    }
    BiConsumer<Character, byte[]> add = (type, body) -> client.message(type, damage(body, random));
    switch (random.nextInt(12)) {
      case 0, 1 -> add.accept('Q', encode(text));
      case 2, 3 -> {
        add.accept('P', encode(name, text, NONE));
        add.accept('B', encode(name, name, NONE, NONE, ONE, (short) random.nextInt(2)));
        add.accept('E', encode(name, random.nextInt(3)));
      }
      case 4 -> {
        add.accept('P', encode("", "SELECT $1", ONE, TYPES[random.nextInt(TYPES.length)]));
        add.accept(
            'B', encode("", "", ONE, (short) random.nextInt(2), ONE, value.length, value, NONE));
        add.accept('E', encode("", 0));
      }
      case 5 -> add.accept('E', encode(name, 1));
      case 6 -> add.accept(random.nextBoolean() ? 'D' : 'C', encode(kind, name));
      case 7 -> {
        add.accept(
            'Q',
            encode("COPY t FROM STDIN " + List.of("", "CSV", "BINARY").get(random.nextInt(3))));
        add.accept(
            'd',
            encode(
                random.nextBoolean() ? "PGCOPY\n\377\r\n" : "1,\"\t\\x\r\n",
                0,
                0,
                (short) 2,
                value));
        add.accept('c', new byte[0]);
      }
      case 8 -> client.raw(damage(encode("HFfdc".charAt(random.nextInt(5)), 4), random));
      default -> add.accept('S', new byte[0]);
    }
  }

  /** Changes a byte or the length of every tenth message. */
  private static byte[] damage(byte[] body, RandomGenerator random) {
    int choice = random.nextInt(20);
    if (choice == 0 && body.length > 0) {
      body[random.nextInt(body.length)] = (byte) random.nextInt();
    }
    return choice == 1 ? Arrays.copyOf(body, random.nextInt(body.length + 4)) : body;
  }
}
