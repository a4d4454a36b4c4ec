package dev.isochrone.sql.catalog;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.graph.Traverser;
import dev.isochrone.sql.advice.Choice;
import dev.isochrone.sql.advice.CostModel;
import dev.isochrone.sql.advice.LayoutSearch;
import dev.isochrone.sql.advice.Workload;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.Stripes;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import java.util.ArrayList;
import java.util.List;

/**
 * Produces the advice of {@code isochrone_locality_advice}: {@code ALTER} statements, each with its
 * reason. They give the tables the <b>layout</b>, one locality (a {@code Choice}) for each table,
 * with which the statements that the nodes have observed need the fewest round trips. A table
 * <b>follows</b> a parent table if each of its rows lives in the home of its parent row.
 */
final class LocalityAdvisor {
  record Advice(Relation relation, String option, String reason) {
    String statement() {
      return "ALTER %s %s SET (%s);"
          .formatted(relation instanceof Sequence ? "SEQUENCE" : "TABLE", nameOf(relation), option);
    }
  }

  private final LocalityModel model;
  private final Workload workload;
  private final CostModel layout;

  LocalityAdvisor(LocalityModel model, Runnable checkCancelled) {
    this.model = model;
    workload = model.workload(/* mayChangeSchema= */ false);
    layout = new CostModel(workload, LayoutSearch.run(workload, checkCancelled));
  }

  static String nameOf(Relation relation) {
    return Names.quote(relation.schema()) + "." + Names.quote(relation.name());
  }

  /**
   * Returns advice for the tables that have no locality yet, and then for the sequences. Each table
   * comes before those that take their homes from it.
   */
  List<Advice> advise(List<Sequence> sequences) {
    List<Advice> all = new ArrayList<>();
    // The tables that follow no parent are the children of 0.
    ListMultimap<Integer, Table> children =
        Multimaps.index(model.tables(), table -> layout.choice(table.oid()).parent());
    for (Table table :
        Traverser.<Table>forTree(parent -> children.get(parent.oid()))
            .depthFirstPreOrder(children.get(0))) {
      Choice choice = layout.choice(table.oid());
      if (table.locality().isEmpty() && choice.kind() != Choice.Kind.ONE_HOME) {
        all.add(advise(table, choice, children.containsKey(table.oid())));
      }
    }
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

  private Advice advise(Table table, Choice choice, boolean hasChildren) {
    if (!choice.hasHomesByRow()) {
      return new Advice(table, "locality = 'global'", withBasis(table, "every region reads it"));
    } else if (choice.follows()) {
      String column = table.definition().column(choice.column()).orElseThrow().name();
      String reason =
          "each row belongs to a row of " + Names.quote(model.table(choice.parent()).name());
      return new Advice(
          table,
          "home_of = " + Names.literal(column),
          withBasis(table, reason) + arbitrated(table, choice));
    }
    String reason =
        hasChildren
            ? "tenants: rows of other tables belong to its rows"
            : "each row stays where it is inserted";
    return new Advice(
        table, "locality = 'by-row'", withBasis(table, reason) + arbitrated(table, choice));
  }

  /** Adds the counts on which a reason rests, or marks it as a guess if the table was not used. */
  private String withBasis(Table table, String reason) {
    long reads = workload.reads(table.oid());
    long writes = workload.writes(table.oid());
    return reads + writes == 0
        ? "guess: " + reason
        : "%s (reads: %s, writes: %s)".formatted(reason, reads, writes);
  }

  /**
   * Returns a remark on the unique indexes whose new values would still need one region, because
   * all their values have the same arbiter. It names the first key of each. Empty if there are
   * none.
   */
  private static String arbitrated(Table table, Choice choice) {
    List<String> keys =
        table.allIndexes().stream()
            .filter(index -> index.isUnique() && !index.keys().isEmpty())
            .filter(index -> !index.shape().plainKeys().contains(choice.column()))
            .filter(index -> !LocalityModel.isId(index.keys().get(0).type()))
            .map(index -> index.keyTexts(/* isPretty= */ true).get(0))
            .distinct()
            .toList();
    return keys.isEmpty()
        ? ""
        : "; new values of %s still need one region, which a uuid with DEFAULT gen_random_uuid() does not"
            .formatted(String.join(", ", keys));
  }

  /**
   * Whether a sequence can be made regional by itself: no column owns it, and it has enough values
   * for any number of regions.
   */
  private static boolean isPlain(SequenceDefinition sequence) {
    return sequence.owner().isEmpty()
        && !sequence.isCycle()
        && sequence.increment() > 0
        && sequence.increment() <= Stripes.WIDTH
        && (double) sequence.max() - (double) sequence.min() >= 1e9;
  }
}
