package dev.isochrone.cli.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.home.HomeMove;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.table.TableName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Homes move in a cluster of real controllers and nodes. Each test has its own table. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HomeMovesTest {
  private static final String AP = "ap-south";
  private static final String EU = "eu-west";
  private static final String US = "us-east";

  private SmallRegions cluster;
  private IsochroneClient client;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    cluster = new SmallRegions(dir, AP, EU, US);
    String file = cluster.describe(List.of(AP, EU, US), List.of());
    cluster.startControllers(AP, EU, US);
    done(Command.run("init", "-f", file));
    cluster.startNodes(AP, EU, US);
    eventually(() -> done(run("table create users --key region,id:int64")));
    client =
        IsochroneClient.connect(
            ClientConfig.forEndpoints(cluster.endpoint(EU)).withTimeout(Duration.ofSeconds(60)));
  }

  @AfterAll
  void stop() {
    client.close();
    List<Throwable> failures = List.copyOf(cluster.failures);
    cluster.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void move_thereAndBack_keepsTheLastWrite() throws Exception {
    TableName users = TableName.parse("users");
    Table table = client.table("users");
    table.put("us-east/1", row(US));
    String from = US;

    for (String to : List.of(EU, AP, US)) {
      HomeMove move = client.homes().move(users, HomeScope.value(US), new Region(to));

      assertThat(move.from().name()).isEqualTo(from);
      assertThat(table.get("us-east/1", Consistency.STRONG).document()).contains(row(from));
      table.put("us-east/1", row(to));
      from = to;
    }

    assertThat(client.homes().history(users)).hasSize(3);
    assertThat(client.homes().list(users))
        .singleElement()
        .satisfies(moved -> assertThat(moved.former()).hasSize(2));
  }

  private static Document row(String value) {
    return Document.of(Map.of("value", new Value.Text(value)));
  }

  private Command run(String line) {
    return Command.at(cluster.endpoint(EU), line.split(" ", -1));
  }

  private static String done(Command command) {
    assertThat(command.code()).as("%s", command).isZero();
    return command.out();
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(60))
        .ignoreException(RefusedException.class)
        .untilAsserted(assertion);
  }
}
