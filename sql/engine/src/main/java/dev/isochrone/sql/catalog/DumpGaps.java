package dev.isochrone.sql.catalog;

import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes pg_dump fail if its dump would silently lack something: a property of a table that SQL
 * can't express, or a relation that the user may not see. A warning would not do, because pg_dump
 * hides warnings. The setting {@code isochrone.dump_incomplete} turns the checks off.
 */
record DumpGaps(Visible visible) {
  private static final String HIDDEN = "relations to which you have no right";

  private boolean areRefused() {
    return new DumpForm(visible).isOn()
        && visible.context().setting("isochrone.dump_incomplete").equals(Optional.of("off"));
  }

  void check(Table table) {
    List<String> lost = areRefused() ? lostOf(table) : List.of();
    if (!lost.isEmpty()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
          .error(
              "a dump of %s lacks %s",
              SqlObject.textOf(table.schema(), table.name()), String.join("; ", lost))
          .withHint(
              "Accept that with PGOPTIONS='-c isochrone.dump_incomplete=on', or take a backup.");
    }
  }

  /**
   * Makes a dump fail if there are relations that the user may not see. PostgreSQL lists every
   * table, so pg_dump fails when it locks a forbidden one. Here the names of such relations are
   * secret. So each schema that has any lists one table that does not exist, and pg_dump fails to
   * lock that.
   */
  void addStandIns(Rows classes) {
    if (visible.keys().isPresent() || !areRefused()) {
      return;
    }
    List<Integer> schemas =
        visible.schema().relations().stream()
            .filter(relation -> !visible.context().authority().canSee(relation.spec()))
            .map(relation -> visible.namespace(relation.schema()))
            .distinct()
            .toList();
    for (int schema : schemas) {
      classes
          .add()
          .set("oid", RelationRows.memberOid(schema, 0))
          .set("relname", HIDDEN)
          .set("relnamespace", schema)
          .set("relkind", 'r');
    }
  }

  /** Describes each property of a table that a dump can't keep. */
  private List<String> lostOf(Table table) {
    TableSpec spec = table.spec();
    List<String> lost = new ArrayList<>();
    if (visible.context().store().hasSubjects(spec)) {
      lost.add("its subjects, so their erasure misses the dumped rows");
    }
    if (spec.placement().policy().equals(Optional.of(ConflictPolicy.VECTOR))) {
      lost.add("the siblings of its rows");
    }
    if (spec.placement().followUsers().isObserved()) {
      lost.add("its rule to follow users");
    }
    for (SqlColumn column : table.columns()) {
      spec.mergeTypeOf(column.field())
          .filter(type -> type == MergeType.MAX || type == MergeType.MIN)
          .ifPresent(type -> lost.add("the merge type of " + Names.quote(column.name())));
      if (column.type().is(Types.JSONB)
          && spec.columns().stream()
              .noneMatch(stored ->
                  stored.name().equals(column.field()) && stored.type() == ValueType.STRING)) {
        lost.add("the types within " + Names.quote(column.name()) + ", which becomes JSON");
      }
    }
    return lost;
  }
}
