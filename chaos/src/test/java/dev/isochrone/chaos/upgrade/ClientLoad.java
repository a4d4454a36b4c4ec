package dev.isochrone.chaos.upgrade;

import static dev.isochrone.chaos.upgrade.ReleasedApiClient.REGIONS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.check.StrongReadChecker;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.drill.InstalledServers;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.Provenance;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A client of each release and one of this build, which put and get rows while servers are
 * replaced. After each replacement, all clients must make progress.
 */
final class ClientLoad implements AutoCloseable {
  private final ReleasedCluster cluster;
  private final List<ClientProcess> clients = new ArrayList<>();

  /**
   * Starts the clients, which take turns in the regions.
   *
   * @param dir gets their histories and logs
   */
  ClientLoad(ReleasedCluster cluster, Path dir) throws Exception {
    this.cluster = cluster;
    List<String> libraries = new ArrayList<>();
    for (String version : Release.versions()) {
      libraries.add(Release.build(version).jars());
    }
    libraries.add(InstalledServers.classPath());
    try {
      for (int number = 0; number < libraries.size(); number++) {
        String region = REGIONS.get(number % REGIONS.size());
        clients.add(
            ClientProcess.start(libraries.get(number), cluster.endpoints(), region, number, dir));
      }
      awaitProgress();
    } catch (Exception | AssertionError e) {
      close();
      throw e;
    }
  }

  /** Replaces servers by this build, one after the other. */
  void upgrade(String... servers) throws Exception {
    for (String server : servers) {
      cluster.upgrade(server);
      awaitProgress();
    }
  }

  /** Replaces servers by the release, one after the other. */
  void downgrade(String... servers) throws Exception {
    for (String server : servers) {
      cluster.downgrade(server);
      awaitProgress();
    }
  }

  void awaitProgress() throws IOException {
    ClientProcess.awaitProgress(clients);
  }

  /** Ends the load, reads all rows with all clients, and checks all answers. */
  void stopAndVerify() throws Exception {
    for (ClientProcess client : clients) {
      client.stopLoad();
    }
    cluster.awaitConvergence();
    List<Operation> operations = new ArrayList<>();
    for (ClientProcess client : clients) {
      operations.addAll(client.readAll());
    }
    assertThat(operations).filteredOn(operation -> !operation.isAnswered()).isEmpty();
    assertThat(
            StrongReadChecker.check(
                new History(new Provenance("upgrade", 0, ""), operations, List.of()),
                Set.of(Level.STRONG, Level.REGION_STRONG)))
        .isInstanceOf(Verdict.Passed.class);
  }

  @Override
  public void close() {
    clients.forEach(ClientProcess::close);
  }
}
