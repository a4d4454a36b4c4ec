package dev.isochrone.cli.bench;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.Homes;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.HomeMove;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Moves the rows of a pinned table away and back, for {@code bench --move-to}, which measures how a
 * move of their home delays puts. A pinned table gives all its rows one home.
 *
 * @param home the region that the table is pinned to
 * @param other the region to which the rows move in between
 */
record MoveProbe(Homes homes, TableName table, Region home, Region other) {
  /** One repetition: a move to a region, and the puts around it. */
  record Run(Region to, RunResult puts) {}

  private static final TableColumns<Run> COLUMNS =
      new TableColumns<Run>()
          .add("MOVED TO", "to", Run::to)
          .add("PUTS/s", "rate", run -> run.puts().rate(), BenchReport::formatWhole)
          .add("PUT P50 ms", "p50_millis", run -> run.puts().millisAt(50), BenchReport::formatWhole)
          .add(
              "LONGEST PUT ms",
              "max_millis",
              run -> run.puts().maxMillis(),
              BenchReport::formatWhole)
          .add("REFUSED", "refused", run -> run.puts().refused(), BenchReport::refused);

  /** Creates the probe of a table whose rows are in the region that it is pinned to. */
  static MoveProbe of(IsochroneClient client, String table, Region other)
      throws InputException, RefusedException, InterruptedException {
    TableName name = TableName.parse(table);
    Optional<HomeRule> rule = client.directory().table(name).map(spec -> spec.placement().rule());
    if (rule.isEmpty()
        || !(rule.get() instanceof HomeRule.Pinned pinned)
        || pinned.region().equals(other)) {
      throw new InputException(
          "--move-to needs a table that is pinned to another region than " + other);
    }
    // Previews a move to the pinned region. That changes nothing only if the rows are still there.
    if (!client
        .homes()
        .preview(name, HomeScope.region(pinned.region()), pinned.region())
        .isUnchanged()) {
      throw new InputException(
          "the rows of " + table + " have moved; first move them back to " + pinned.region());
    }
    return new MoveProbe(client.homes(), name, pinned.region(), other);
  }

  /** The targets of the moves that a repetition makes. */
  List<Region> roundTrip() {
    return List.of(other, home);
  }

  /** Moves the rows, on another thread. */
  CompletableFuture<HomeMove> move(Region to) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return homes.move(table, HomeScope.region(home), to);
          } catch (RefusedException | InterruptedException e) {
            throw new CompletionException(e);
          }
        },
        task -> new Thread(task, "bench-move").start());
  }

  static CommandOutput toOutput(List<Run> runs) {
    return new CommandOutput().table("moves", COLUMNS, runs);
  }
}
