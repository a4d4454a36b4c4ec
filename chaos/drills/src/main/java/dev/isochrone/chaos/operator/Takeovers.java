package dev.isochrone.chaos.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.isochrone.chaos.check.Takeover;
import dev.isochrone.chaos.history.HybridTime;
import dev.isochrone.chaos.operator.Commands.Result;
import dev.isochrone.chaos.operator.plan.Step;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.placement.Directory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Runs the operator's commands, and records each {@link Takeover} among them: a {@code region
 * failover} or {@code region forget}, which gives a region's rows to other regions and can lose its
 * latest writes. The command's preview says which writes may be lost. The checker needs that to
 * tell an announced loss from a bug. Thread-safe.
 */
final class Takeovers {
  private final Directory directory;
  private final Function<String, Result> commands;
  private final Ticker ticker;
  private final Consumer<String> journal;
  private final List<Takeover> takeovers = new CopyOnWriteArrayList<>();

  /**
   * @param directory from before the round
   * @param commands runs a command line
   */
  Takeovers(
      Directory directory,
      Function<String, Result> commands,
      Ticker ticker,
      Consumer<String> journal) {
    this.journal = journal;
    this.directory = directory;
    this.commands = commands;
    this.ticker = ticker;
  }

  List<Takeover> all() {
    return List.copyOf(takeovers);
  }

  /** Notes that a region has lost the disks with its late writes. */
  void onGone(String region) {
    change(region, Takeover::gone);
  }

  Result run(String line) {
    if (line.startsWith("region failover ") || line.startsWith("region forget ")) {
      return takeOver(line);
    }
    Result result = commands.apply(line);
    if (line.startsWith("region failback ") && !result.json().path("tables").isEmpty()) {
      change(region(line), takeover -> takeover.returnedAt(ticker.nanos()));
    }
    return result;
  }

  /**
   * Runs a failover or a forget, and records it. Makes a dry run first, because a command with an
   * unknown outcome prints no preview.
   */
  private Result takeOver(String line) {
    boolean isForget = line.startsWith("region forget ");
    boolean hadLeases = hasLeases();
    Result dryRun = commands.apply(line + " --dry-run");
    if (!dryRun.isDone()) {
      return dryRun;
    } else if (wasDoneBefore(dryRun.json())) {
      return commands.apply(line);
    }
    long orderedNanos = ticker.nanos();
    int origin = origin(region(line)).orElseThrow();
    // While the command runs, a provisional record stands in for it, which assumes no leases. The
    // last argument, the time of the failback, is MAX_VALUE until there is one.
    Takeover feared =
        new Takeover(
            origin,
            lostAfter(dryRun.json()),
            /* isFenced= */ false,
            isForget,
            orderedNanos,
            Long.MAX_VALUE);
    takeovers.add(feared);
    // Without leases, a failover needs the confirmation `--isolated`.
    Result result =
        commands.apply(isForget || dryRun.json().has("lease_millis") ? line : line + " --isolated");
    JsonNode preview =
        result.isDone() && !wasDoneBefore(result.json()) ? result.json() : dryRun.json();
    boolean isFenced = hadLeases && hasLeases();
    Optional<HybridTime> lostAfter = lostAfter(preview);
    takeovers.add(
        new Takeover(origin, lostAfter, isFenced, isForget, orderedNanos, Long.MAX_VALUE));
    journal.accept(
        "  the preview names %s; leases are %s"
            .formatted(
                lostAfter
                    .map(time -> "writes of origin " + origin + " after " + time)
                    .orElse("no write"),
                isFenced ? "in force" : "not in force"));
    takeovers.remove(feared);
    if (isForget) {
      onGone(region(line));
    }
    return result;
  }

  private boolean hasLeases() {
    JsonNode leases = commands.apply("region leases").json();
    return leases.path("in_force").asBoolean() && leases.path("length_millis").asLong() > 0;
  }

  private static boolean wasDoneBefore(JsonNode preview) {
    return preview.path("already_failed_over").asBoolean()
        || preview.path("already_removed").asBoolean();
  }

  /**
   * Returns the time after which writes to the operator's table may be lost; empty if the preview
   * does not list the table. If it lists the table without a time, any write may be lost, so the
   * time is zero.
   */
  private static Optional<HybridTime> lostAfter(JsonNode preview) {
    for (JsonNode table : preview.path("tables")) {
      if (table.path("table").asText().equals(Step.TABLE)) {
        String time = table.path("complete_up_to").asText(table.path("lost_after").asText("0.0"));
        return Optional.of(HybridTime.parse(time));
      }
    }
    return Optional.empty();
  }

  /** Returns the third word of a command such as {@code region failover us-east}. */
  private static String region(String line) {
    return line.split(" ", -1)[2];
  }

  private Optional<Integer> origin(String region) {
    return directory.region(new Region(region)).map(entry -> entry.origin().number());
  }

  private void change(String region, UnaryOperator<Takeover> change) {
    origin(region)
        .ifPresent(origin ->
            takeovers.replaceAll(
                takeover -> takeover.origin() == origin ? change.apply(takeover) : takeover));
  }
}
