package dev.isochrone.sql.catalog;

import dev.isochrone.sql.activity.ObservedStatements.Observation;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.Stripes;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Proposes localities from foreign keys and observed statements, by the rules in docs/locality.md.
 */
final class LocalityAdvisor {
  /** A write of a global table needs all regions, and pays off with this many reads. */
  private static final int READS_PER_WRITE = 100;

  /** So few writes may only have filled the table. */
  private static final int SEED_WRITES_MAX = 10;

  private static final String GLOBAL = "locality = 'global'";
  private static final String BY_ROW = "locality = 'by-row'";

  record Advice(Relation relation, String option, String reason) {
    Advice noting(List<String> arbitrated) {
      return arbitrated.isEmpty()
          ? this
          : new Advice(
              relation,
              option,
              "%s; new values of %s still need one region, which a uuid with DEFAULT gen_random_uuid() does not"
                  .formatted(reason, String.join(", ", arbitrated)));
    }

    String statement() {
      return "ALTER %s %s.%s SET (%s);"
          .formatted(
              relation instanceof Sequence ? "SEQUENCE" : "TABLE",
              Names.quote(relation.schema()),
              Names.quote(relation.name()),
              option);
    }
  }

  private final TableTrees trees;
  private final Map<Integer, Long> reads = new HashMap<>();
  private final Map<Integer, Long> writes = new HashMap<>();

  LocalityAdvisor(List<Reference> keys, Collection<Observation> statements) {
    for (Observation each : statements) {
      each.footprint().read().forEach(oid -> reads.merge(oid, each.calls(), Long::sum));
      each.footprint().written().forEach(oid -> writes.merge(oid, each.calls(), Long::sum));
    }
    trees = new TableTrees(keys, table -> writes.getOrDefault(table.oid(), 0L) > SEED_WRITES_MAX);
    // A write of a child checks its parent.
    keys.forEach(
        key ->
            reads.merge(key.parent().oid(), writes.getOrDefault(key.child().oid(), 0L), Long::sum));
  }

  /** Each table comes before those that take their homes from it. */
  List<Advice> advise(List<Table> tables, List<Sequence> sequences) {
    List<Advice> all = new ArrayList<>();
    tables.stream()
        .filter(table -> trees.ownerOf(table).isEmpty())
        .forEach(root -> addTree(root, Optional.empty(), all));
    for (Sequence sequence : sequences) {
      if (isPlain(sequence.definition())) {
        all.add(
            new Advice(
                sequence,
                "locality = 'regional'",
                "nextval needs one region; afterwards, values ascend only within each region"));
      }
    }
    return all;
  }

  private void addTree(Table table, Optional<Reference> home, List<Advice> all) {
    Optional<Advice> advice =
        table.locality().isPresent()
            ? Optional.empty()
            : home.map(LocalityAdvisor::follow).or(() -> place(table));
    boolean isByRow = advice.map(each -> !each.option().equals(GLOBAL)).orElse(table.isByRow());
    advice.map(each -> isByRow ? each.noting(arbitrated(table, home)) : each).ifPresent(all::add);
    for (Reference key : trees.ownedBy(table)) {
      addTree(key.child(), isByRow ? Optional.of(key) : Optional.empty(), all);
    }
  }

  /** The first keys of the unique indexes whose values would all have the same arbiter. */
  private static List<String> arbitrated(Table table, Optional<Reference> home) {
    int parentColumn = home.map(key -> TableTrees.columnOf(key).number()).orElse(0);
    return table.allIndexes().stream()
        .filter(index -> index.isUnique() && !index.keys().isEmpty())
        .filter(index -> !index.shape().plainKeys().contains(parentColumn))
        .filter(index -> !isId(index.keys().get(0).type()))
        .map(index -> index.keyTexts(/* isPretty= */ true).get(0))
        .distinct()
        .toList();
  }

  private static boolean isId(Type type) {
    return Stream.of(Types.INT2, Types.INT4, Types.INT8, Types.UUID).anyMatch(type::is);
  }

  private static Advice follow(Reference key) {
    return new Advice(
        key.child(),
        "home_of = " + Names.literal(TableTrees.columnOf(key).name()),
        "each row belongs to a row of " + Names.quote(key.parent().name()));
  }

  /** Places a table that has no parent to follow. Empty if nothing is known about it. */
  private Optional<Advice> place(Table table) {
    long read = reads.getOrDefault(table.oid(), 0L);
    long written = writes.getOrDefault(table.oid(), 0L);
    boolean isOftenWritten = written > Math.max(SEED_WRITES_MAX, read / READS_PER_WRITE);
    String counts = " (reads: %s, writes: %s)".formatted(read, written);
    if (trees.isShared(table) && !isOftenWritten) {
      return Optional.of(
          new Advice(table, GLOBAL, "reference data for rows of all homes" + counts));
    } else if (!trees.ownedBy(table).isEmpty()) {
      return Optional.of(
          new Advice(table, BY_ROW, "rows of other tables belong to its rows" + counts));
    } else if (isOftenWritten) {
      return Optional.of(new Advice(table, BY_ROW, "written too often to be global" + counts));
    }
    return read < READS_PER_WRITE
        ? Optional.empty()
        : Optional.of(new Advice(table, GLOBAL, "mostly read" + counts));
  }

  /** Whether a sequence follows no table, and has room for any number of regions. */
  private static boolean isPlain(SequenceDefinition sequence) {
    return sequence.owner().isEmpty()
        && !sequence.isCycle()
        && sequence.increment() > 0
        && sequence.increment() <= Stripes.WIDTH
        && (double) sequence.max() - (double) sequence.min() >= 1e9;
  }
}
