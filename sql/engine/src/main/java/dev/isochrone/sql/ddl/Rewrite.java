package dev.isochrone.sql.ddl;

import com.google.common.collect.Sets;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.TableSpec.Placement;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.RowExpression;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.Workspace;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Work on rows that a step of DDL has planned: copying a table's rows into a new table with the
 * same columns, but other types, values, key or placement. The static methods plan it: they change
 * the table's definition in the {@code Edit}, which is that step's change of the schema. The {@link
 * Editor} runs the rewrite afterwards.
 *
 * @param before the table before the edit
 * @param values by the positions of columns, what computes their new values from an old row
 */
record Rewrite(Table before, Map<Integer, Conversion> values) {

  /** An expression over the old row, which replaces all values of a column or only its nulls. */
  record Conversion(RowExpression value, boolean isForNulls) {
    @Nullable Object apply(@Nullable Object[] row, int position, Context context) {
      return (isForNulls && row[position] != null) ? row[position] : value.evaluate(row, context);
    }
  }

  /**
   * Combines two rewrites into one pass over the rows, in which neither sees the other's values.
   */
  Rewrite with(Rewrite later) {
    Map<Integer, Conversion> both = new TreeMap<>(values);
    both.putAll(later.values);
    return new Rewrite(before, both);
  }

  /**
   * Plans new values for a column.
   *
   * @param computed the stored fields whose new values a restore can't derive from the old ones
   */
  static void plan(
      Edit edit,
      Table table,
      TableDefinition definition,
      Set<String> computed,
      int position,
      Conversion conversion) {
    layOut(edit, table, definition, table.spec().placement(), table.spec().partitionKeyColumns());
    checkSubjects(edit, table, computed);
    noteComputed(edit, table, computed);
    edit.then(new Rewrite(table, Map.of(position, conversion)));
  }

  /** Plans another key or placement; see {@link Layouts#apply}. */
  static void planKey(
      Edit edit,
      Table table,
      TableDefinition definition,
      Placement placement,
      int partitionKeyColumns) {
    layOut(edit, table, definition, placement, partitionKeyColumns);
    checkSubjects(edit, table, Set.of());
    noteComputed(edit, table, Set.of());
    edit.then(new Rewrite(table, Map.of()));
  }

  /**
   * Refuses a rewrite that changes the stored keys or homes of a table with subjects. The keys and
   * homes stay if all of these do: the key's columns, their values, the length of the partition
   * key, the placement and the locality.
   */
  private static void checkSubjects(Edit edit, Table before, Set<String> computed) {
    Table after = edit.current(before);
    List<KeyColumn> key = before.spec().key();
    boolean keepsKeys =
        after.spec().key().equals(key)
            && key.stream().noneMatch(column -> computed.contains(column.name()))
            && after.spec().partitionKeyColumns() == before.spec().partitionKeyColumns()
            && after.spec().placement().equals(before.spec().placement())
            && after.locality().equals(before.locality());
    if (!keepsKeys && edit.store().hasSubjects(before.spec())) {
      throw SqlException.notSupported(
              "changing the key, locality or residency of a table that has subjects")
          .withDetail(
              "A subject knows its rows only by digests of their stored keys and homes, and its wrapping key may be missing in other regions.")
          .withHint("Create a new table with new subjects, and copy the rows.");
    }
  }

  /**
   * Records the fields whose values differ between the old and the new table. A restore of a backup
   * from before the rewrite must still leave out the rows that were erased later, and it can't find
   * them in the old table by such a field. That includes the fields that vanish, because later
   * columns may take their names.
   */
  private static void noteComputed(Edit edit, Table before, Set<String> computed) {
    Table after = edit.current(before);
    Set<String> vanished = Sets.difference(fieldsOf(before.spec()), fieldsOf(after.spec()));
    TableAttributes attributes = after.spec().attributes();
    Ancestry ancestry =
        attributes.ancestry().withComputed(Sets.union(computed, vanished), before.spec().id());
    edit.put(after.spec().with(attributes.with(ancestry)), after.object().definition());
  }

  private static Set<String> fieldsOf(TableSpec table) {
    return Stream.concat(
            table.key().stream().map(KeyColumn::name), table.columns().stream().map(Column::name))
        .collect(Collectors.toSet());
  }

  /**
   * Gives the table its new layout, and its indexes the placements that go with it. In a table that
   * has or had a locality, {@code fitKey} first decides whether the primary key can still be the
   * stored key, or needs index entries of its own. The hidden table of an index gets a new
   * placement if the table's placement changes, and always if the table has or had a locality.
   */
  private static void layOut(
      Edit edit,
      Table table,
      TableDefinition definition,
      Placement placement,
      int partitionKeyColumns) {

    boolean hasLocality = table.locality().isPresent() || definition.locality().isPresent();
    Layouts.apply(
        edit,
        table,
        hasLocality ? Localities.fitKey(edit, table, definition, placement) : definition,
        placement,
        partitionKeyColumns);
    if (!placement.locality().isHomed()) {
      MultiMasterTables.onConverted(edit, table);
    }
    Table after = edit.current(table);
    for (Index index : after.allIndexes()) {
      if (index.hasEntries() && (hasLocality || !placement.equals(table.spec().placement()))) {
        SqlObject entries = edit.schema().object(index.definition().entries()).orElseThrow();
        TableSpec old = entries.spec();
        TableSpec moved =
            EntryCodec.newSpec(
                old.id(),
                old.name(),
                Indexes.placement(edit, after, index.definition()),
                old.attributes());
        edit.put(moved.with(old.load()), entries.definition());
      }
    }
  }

  /**
   * Rewrites the rows that this node may read. With residency by home, a table is <b>divided</b>:
   * this node may read only the rows of its own domain. So the work is also recorded in the domain
   * log, from which a node of each other domain repeats it at the commit. The transaction's
   * workspace must have the edit.
   *
   * <p>New values in a table that is not divided also count as a write that only this node knows. A
   * node that repeated the work could compute other values, for example with {@code random()}. The
   * mark keeps later statements of the transaction from relying on such a repetition: they can't
   * give the table a residency by home, for example.
   */
  void run(Edit edit, SqlTransaction transaction, Workspace workspace) {
    Table after = edit.current(before);
    if (!values.isEmpty() && !Border.divides(after.spec())) {
      workspace.domainLog().onWrite(after.spec()); // Another node may compute other values.
    }
    workspace
        .domainLog()
        .run(
            after,
            DomainTasks.of(edit.context(), this),
            () -> copyRows(edit, transaction, workspace));
  }

  /**
   * Copies the rows of this residency domain. It first closes the table to other writers, and also
   * the parent table if the rows take their new homes from it. It then renews the statement, so
   * that its snapshot has all their rows.
   */
  void copyRows(Edit edit, SqlTransaction transaction, Workspace workspace) {
    RowRewriter rewriter = new RowRewriter(this, edit, transaction);
    transaction.closeTable(rewriter.after());
    rewriter.placingKey().map(Reference::parent).ifPresent(transaction::closeTable);
    transaction.statement().renew();
    rewriter.copyAll(transaction, workspace, progress -> {});
  }
}
