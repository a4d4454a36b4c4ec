package dev.isochrone.client;

import static dev.isochrone.client.FakeCluster.EU;
import static dev.isochrone.client.FakeCluster.LYON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.routing.PartitionReplicas;
import dev.isochrone.client.routing.Route;
import dev.isochrone.client.routing.RoutingTable;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RequestPlanTest {
  private static final TableName CITIES = TableName.parse("cities");
  private static final RowRequest.Read GET =
      new RowRequest.Read(
          CITIES,
          new KeyForm.Text(LYON),
          Optional.empty(),
          Optional.empty(),
          /* regions= */ 0,
          Optional.empty(),
          Optional.empty());

  @Test
  void hasOtherReplicas_tableRecreatedWithAnotherKeyType_parsesTheKeyAgain() throws Exception {
    try (FakeCluster cluster = FakeCluster.start()) {
      RequestPlan plan = plan(cluster.directoryNow());
      RoutingTable sameNodes = new RoutingTable(withTextIds(cluster.directoryNow()), EU);
      cluster.move("eu-1", cluster.node("us-2").endpoint().port());
      cluster.publish(2, 1);
      RoutingTable otherNodes = new RoutingTable(withTextIds(cluster.directoryNow()), EU);

      assertThat(plan.hasOtherReplicas(GET, sameNodes)).isFalse();
      assertThat(plan.hasOtherReplicas(GET, otherNodes)).isTrue();
    }
  }

  private static RequestPlan plan(Directory directory) throws Exception {
    Route route = Route.find(new RoutingTable(directory, EU), CITIES, GET.key()).orThrow();
    PartitionReplicas home = route.homeReplicas();
    return new RequestPlan(RowRequest.Target.READ_AT_HOME, route, home, home.leaderFirst());
  }

  private static Directory withTextIds(Directory directory) {
    TableSpec old = directory.table(CITIES).orElseThrow();
    TableSpec recreated =
        new TableSpec(
            old.id() + 10,
            CITIES,
            List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.STRING)),
            old.partitionKeyColumns(),
            old.columns(),
            old.placement(),
            old.versions());
    return new Directory(
        directory.version(),
        directory.cluster(),
        directory.regions(),
        new TreeMap<>(Map.of(CITIES, recreated)),
        directory.domains());
  }
}
