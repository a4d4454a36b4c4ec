package dev.isochrone.sql.dml;

import com.google.common.base.Joiner;
import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.activity.ObservedStatements;
import dev.isochrone.sql.bind.PlannedQuery;
import dev.isochrone.sql.operator.Lock;
import dev.isochrone.sql.operator.Scans;
import dev.isochrone.sql.operator.TableScan;
import dev.isochrone.sql.optimize.EqualColumns;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Describes one execution of a statement for the advisor that recommends localities for tables,
 * without reading a row. The description has two parts. The statement's {@link Footprint} says
 * which tables it reads and writes, and by which columns. The reasons are texts that say why it
 * needs other regions.
 */
public final class Footprints {
  /**
   * An update of more columns than this counts as changing none. It is probably from an ORM, which
   * writes unchanged keys back.
   */
  private static final int CHANGED_COLUMNS_MAX = 3;

  /** The most reads, and the most writes, of one footprint. */
  private static final int USES_MAX = 32;

  private Footprints() {}

  /**
   * Whether a command that has just run can be asked for its footprint. Describing a command on
   * tables can use the transaction, and would begin it if the run has not. That must not happen, so
   * such a command is described only if its run has used the transaction already. An {@code
   * EXPLAIN} is never described, and a query without tables always is.
   *
   * @param hasUsedStore whether the run has used its transaction already
   */
  public static boolean canAsk(Command command, boolean hasUsedStore) {
    boolean hasNoTable = command instanceof PlannedQuery query && query.scans().all().isEmpty();
    return hasNoTable || (hasUsedStore && !(command instanceof Explain));
  }

  /**
   * Describes a call.
   *
   * @param nested the commands that its functions and triggers have run
   */
  public static ObservedStatements.Sample of(
      Command command, Collection<Command> nested, Execution run) {
    Footprint footprint = Footprint.NONE;
    try {
      footprint = footprintOf(Iterables.concat(List.of(command), nested), run.context());
      return new ObservedStatements.Sample(footprint, reasons(command, run));
    } catch (RuntimeException e) {
      // This evaluates expressions that the run may have skipped, and must not fail the statement.
      return new ObservedStatements.Sample(
          footprint, List.of("unknown, because its EXPLAIN fails"));
    }
  }

  private static Footprint footprintOf(Iterable<Command> commands, Context context) {
    List<Footprint.Read> reads = new ArrayList<>();
    List<Footprint.Write> writes = new ArrayList<>();
    for (Command each : commands) {
      for (Command part : each instanceof WritesInWith with ? with.parts() : List.of(each)) {
        if (part instanceof PlannedWrite write) {
          addPlan(write.change().source(), reads, writes);
          writes.add(writeOf(write, context));
        } else if (part instanceof PlannedQuery query) {
          addPlan(query.node(), reads, writes);
        }
      }
    }
    return new Footprint(
        reads.stream().limit(USES_MAX).toList(),
        writes.stream().distinct().limit(USES_MAX).toList());
  }

  private static void addPlan(Node plan, List<Footprint.Read> reads, List<Footprint.Write> writes) {
    Collection<TableScan> scans =
        Scans.of(plan).all().stream()
            .collect(
                Collectors.toMap(
                    TableScan::outputs, scan -> scan, (first, later) -> first, LinkedHashMap::new))
            .values();
    Map<ValueSlot, Integer> groups =
        EqualColumns.groupsOf(
            plan, scans.stream().flatMap(scan -> scan.outputs().stream()).toList());
    // Columns with the same group number must be equal. The offset keeps this plan's numbers apart
    // from those of earlier plans.
    int offset =
        reads.stream().flatMap(read -> read.groups().values().stream()).reduce(0, Math::max);
    scans.forEach(scan -> reads.add(readOf(scan, groups, offset)));
    plan.allNodes()
        .forEach(node -> {
          // A lock that excludes others of its kind, such as FOR UPDATE, counts as an update of no
          // column.
          if (node instanceof Lock lock && !lock.isTarget() && lock.mode().waitsFor(lock.mode())) {
            writes.add(
                new Footprint.Write(lock.scan().table().oid(), Footprint.Verb.UPDATE, Set.of()));
          }
        });
  }

  private static Footprint.Read readOf(
      TableScan scan, Map<ValueSlot, Integer> ofSlots, int offset) {
    Map<Integer, Integer> groups = new HashMap<>();
    Streams.forEachPair(
        scan.table().columns().stream(),
        scan.outputs().stream(),
        (column, slot) ->
            Optional.ofNullable(ofSlots.get(slot))
                .ifPresent(group ->
                    groups.put(
                        column.number(), group == Footprint.GIVEN ? group : offset + group)));
    boolean isByUniqueValue =
        scan.path().filter(path -> ReadNeeds.isUnique(path) && path.isFixed()).isPresent();
    return new Footprint.Read(scan.table().oid(), Map.copyOf(groups), isByUniqueValue);
  }

  private static Footprint.Write writeOf(PlannedWrite write, Context context) {
    Table table = write.target().table();
    IntStream positions;
    Footprint.Verb verb;
    if (write.change() instanceof Update update) {
      verb = update.values().isPresent() ? Footprint.Verb.UPDATE : Footprint.Verb.DELETE;
      positions =
          update.assigned().size() > CHANGED_COLUMNS_MAX
              ? IntStream.empty()
              : update.assigned().stream().mapToInt(at -> at);
    } else {
      verb = Footprint.Verb.INSERT;
      positions =
          IntStream.range(0, table.columns().size())
              .filter(at -> !WriteNeeds.isAlwaysNull(write.change().source(), at, context));
    }
    return new Footprint.Write(
        table.oid(),
        verb,
        positions
            .mapToObj(at -> table.columns().get(at).number())
            .collect(Collectors.toUnmodifiableSet()));
  }

  private static List<String> reasons(Command command, Execution run) {
    return RegionNeeds.of(command, run, /* areRowsHere= */ true)
        .reasons()
        .asMap()
        .entrySet()
        .stream()
        .map(each ->
            "needs %s for %s"
                .formatted(Joiner.on(", ").join(new TreeSet<>(each.getValue())), each.getKey()))
        .toList();
  }
}
