package dev.isochrone.region.directory;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.region.directory.GlobalDirectoryCommand.AddRegion;
import dev.isochrone.region.directory.GlobalDirectoryCommand.RaiseFormatLevel;
import dev.isochrone.region.directory.Overlaps.Activity;
import dev.isochrone.region.directory.Overlaps.Operation;
import dev.isochrone.region.homes.HomeFixture;
import dev.isochrone.region.nodes.LayoutCommand.MergePartition;
import dev.isochrone.region.nodes.LayoutCommand.SplitPartition;
import dev.isochrone.region.nodes.LayoutCommand.StartMove;
import dev.isochrone.region.nodes.LogMovesTest;
import dev.isochrone.region.nodes.PartitionSplitsTest;
import dev.isochrone.region.tables.TableCommand.CreateTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OverlapsTest {
  private static final Region LATER = new Region("af-south");

  @ParameterizedTest
  @EnumSource(
      names = {
        "MOVE",
        "FAIL_OVER",
        "END_FAILOVER",
        "FAIL_BACK",
        "ADD",
        "REMOVE",
        "CREATE",
        "FINALIZE"
      })
  void apply_globalOperationDuringEachActivity_followsTheTable(Operation operation) {
    for (Activity activity : List.of(Activity.JOIN, Activity.DEPARTURE, Activity.FAILOVER)) {
      HomeFixture homes = new HomeFixture();
      homes.create("users", HomeFixture.byCountry());
      homes.apply(homes.failOver(US, EU));
      if (activity != Activity.FAILOVER && operation != Operation.END_FAILOVER) {
        homes.apply(homes.endFailover(US));
      }
      Region busy = US;
      if (activity == Activity.JOIN) {
        busy = LATER;
        homes.apply(new AddRegion(Places.spec(LATER, RegionRole.DATA)));
      } else if (activity == Activity.DEPARTURE) {
        busy = ASIA;
        homes.apply(homes.lose(ASIA, Optional.empty()));
      }

      Optional<Refusal> refusal = homes.attempt(command(operation, homes));

      assertThat(refusal).as("during %s", activity).isEqualTo(operation.check(activity, busy));
    }
  }

  private static GlobalDirectoryCommand command(Operation operation, HomeFixture homes) {
    return switch (operation) {
      case MOVE -> homes.move("users", HomeScope.value("FR"), US);
      case FAIL_OVER -> homes.failOver(EU, ASIA);
      case END_FAILOVER -> homes.endFailover(US);
      case FAIL_BACK -> homes.failBack(US);
      case ADD -> new AddRegion(Places.spec(new Region("me-south"), RegionRole.DATA));
      case REMOVE -> homes.lose(US, Optional.empty());
      case CREATE -> new CreateTable("another", Places.pinned("another", EU));
      case FINALIZE -> new RaiseFormatLevel(3);
      default -> throw new AssertionError(operation);
    };
  }

  @ParameterizedTest
  @EnumSource(names = {"SPLIT", "MERGE", "REPLACE"})
  void apply_regionOperationDuringEachActivity_followsTheTable(Operation operation) {
    RegionDirectoryState calm =
        PartitionSplitsTest.ended(LogMovesTest.placed().apply(new SplitPartition(1, 1)).state());
    var to = Places.nodes(EU, 4).stream().skip(1).map(node -> node.id()).toList();
    for (Activity activity : List.of(Activity.SPLIT_OR_MERGE, Activity.REPLICA_MOVE)) {
      boolean isMove = activity == Activity.REPLICA_MOVE;
      RegionDirectoryState busy =
          calm.apply(isMove ? new StartMove(0, to) : new SplitPartition(0, 2)).state();
      RegionDirectoryCommand command =
          switch (operation) {
            case SPLIT -> new SplitPartition(1, busy.layout().orElseThrow().nextSplit());
            case MERGE -> new MergePartition(2);
            default -> new StartMove(2, to);
          };

      assertThat(busy.apply(command).refusal())
          .as("during %s", activity)
          .isEqualTo(operation.check(activity, EU));
    }
  }

  @Test
  void page_showsTheTable() throws IOException {
    String table =
        Arrays.stream(Activity.values()).map(OverlapsTest::row).collect(Collectors.joining());

    assertThat(Files.readString(Path.of("../docs/operating/overlaps.md")))
        .contains("|---|---|\n" + table + "\n");
  }

  private static String row(Activity activity) {
    return Arrays.stream(Operation.values())
        .filter(operation -> operation.reasonAgainst(activity).isPresent())
        .map(Operation::label)
        .collect(Collectors.joining("; ", "| " + activity.state() + " | ", " |\n"));
  }
}
