package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.graph.Traverser;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Arrivals;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.KeptSchema;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.view.Refresh;
import dev.isochrone.sql.write.RowChecks;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings a dropped object back, with what it needs and with the views and foreign keys that its
 * drop has taken. The engine does this, because the controllers can't read definitions.
 *
 * <p>A drop <b>keeps</b> the stored tables for a while. Objects that were dropped together have the
 * same time of their drop. {@link Arrivals} fits their definitions into the live schema, with new
 * names or ids where theirs are in use.
 *
 * <p>{@link #run} is one change of the directory. A foreign key between tables that have changed
 * independently is enforced from then on, and valid after {@link #validate}.
 */
public final class Undrop {
  private final Edit edit;

  /** The dropped tables that the store keeps, by their ids. */
  private final Map<Integer, TableSpec> kept;

  /** The schema in which the kept definitions are read. */
  private final Schema saved;

  /** The dropped object that shall come back. */
  private final SqlObject wanted;

  private final List<String> notes = new ArrayList<>();
  private final List<Validation> validations = new ArrayList<>();

  private Undrop(Edit edit, TableSpec dropped) {
    List<TableSpec> all = edit.store().keptTables();
    this.edit = edit;
    this.kept = Maps.uniqueIndex(all, TableSpec::id);
    this.saved = KeptSchema.around(dropped, all, edit.schema());
    // An index or sequence stands for the table with which it was dropped.
    this.wanted =
        saved.objects().stream()
            .filter(object -> object.spec().id() == dropped.id() && kept.containsKey(dropped.id()))
            .findAny()
            .map(object ->
                object
                    .definition()
                    .owner()
                    .flatMap(saved::object)
                    .filter(owner -> isSameDrop(owner, object))
                    .orElse(object))
            .orElseThrow(() ->
                SqlState.UNDEFINED_TABLE.error(
                    "%s can't be undropped: it is not kept any more, or it is an index, which you must create again",
                    dropped.undropped().name()));
  }

  /** Undrops one of the store's kept tables. */
  public static Undrop run(Library library, Context context, TableSpec dropped) {
    Editor editor = new Editor(library, context);
    return Draft.apply(
        context.store(),
        context.schema(),
        context::checkCancelled,
        draft -> {
          Undrop undrop = new Undrop(new Edit(editor, draft), dropped);
          undrop.bringTables();
          undrop.bringViews();
          undrop.bringForeignKeys();
          Policies.follow(undrop.edit);
          EditRights.checkReserved(context.authority().current(), draft.schema(), draft.results());
          undrop.notes.addAll(Policies.bringBack(undrop.edit));
          return undrop;
        });
  }

  /** What else came back, and what did not, for people. */
  public List<String> notes() {
    return List.copyOf(notes);
  }

  /** Checks the rows against foreign keys, domains and enums. Returns a note on each failure. */
  public List<String> validate() {
    List<String> failures = validate(edit.editor(), validations);
    for (Table table : edit.schema().tables()) {
      // Only the returning tables can have missed a change of a type. A materialized view returns
      // without rows.
      if (wasDropped(table)
          && table.materialization().isEmpty()
          && table.columns().stream().anyMatch(column -> column.type().isUserDefined())) {
        checkTypes(table).ifPresent(failures::add);
      }
    }
    return failures;
  }

  /**
   * Validates the foreign key that gives a restored table its homes, which moves its rows to the
   * homes of their parents. Returns a note on a failure.
   */
  public static List<String> gatherRows(Backfill backfill, int tableId) {
    Editor editor = backfill.editor();
    Reference key = Reference.homeKey(editor.view().schema(), backfill.table(tableId)).orElse(null);
    if (key == null || key.key().isValid()) {
      return List.of();
    }
    Validation.fence(editor, key.child(), key.key());
    return validate(editor, List.of(new Validation(key.child(), key.key(), Optional.empty())));
  }

  /**
   * Checks the rows of an undropped table against its enums and domains, whose changes it has
   * missed while it was dropped. Returns a note on a failure.
   */
  private Optional<String> checkTypes(Table undropped) {
    try {
      Edit view = edit.editor().view();
      Table table = view.current(undropped);
      Context context =
          new StoredContext(view.context(), view.schema().around(table.spec().name()), List.of());
      RowChecks checks = RowChecks.of(edit.library(), context, table);
      RowBatches.forEach(
          context,
          "validation",
          table,
          (rows, reader) -> rows.forEach(row -> checks.checkTypes(row, context)));
      return Optional.empty();
    } catch (SqlException e) {
      return Optional.of(
          "the check of %s against its types has failed: %s. If a label was renamed since the drop, rename it back and again; if a domain has changed, update the rows"
              .formatted(undropped.name(), e.getMessage()));
    }
  }

  static List<String> validate(Editor editor, List<Validation> validations) {
    List<String> failures = new ArrayList<>();
    for (Validation validation : validations) {
      try {
        validation.attempt(editor);
      } catch (SqlException e) {
        failures.add(
            "the foreign key %s of %s holds for new rows, but is not valid: %s. Remove the cause, then run ALTER TABLE %2$s VALIDATE CONSTRAINT %1$s"
                .formatted(
                    validation.part().name(),
                    validation.table().name(),
                    e.state() == SqlState.FOREIGN_KEY_VIOLATION
                        ? "some rows have no parent"
                        : e.getMessage()));
      }
    }
    return failures;
  }

  private void bringTables() {
    // A load replaces a table by one with another table id but the same firstId, and keeps the old
    // one like a dropped table.
    Optional<SqlObject> successor =
        edit.schema()
            .object(wanted.id())
            .filter(live -> live.spec().firstId() == wanted.spec().firstId());
    if (successor.isPresent()) {
      throw SqlState.DUPLICATE_TABLE.error(
          "%s is not dropped. Its rows of %s are kept, from before a load; to go back to those, drop it and then undrop with --id %s. Later rows are in its history",
          successor.get().spec().name(),
          Instant.ofEpochMilli(dropOf(wanted).orElseThrow().millis()),
          wanted.spec().id());
    }
    Arrivals arrivals = arrivals();
    List<SqlObject> objects =
        arrivals.withNeeds(List.of(wanted)).stream()
            .filter(each -> dropOf(each).isPresent())
            .toList();
    bring(arrivals, objects);
    for (SqlObject object : objects) {
      // A sequence that was not dropped with the table may have been restarted since these rows
      // were written.
      if (object.definition().body() instanceof SequenceDefinition sequence
          && sequence.restart().generation() > 0
          && !isSameDrop(object, wanted)) {
        notes.add(
            "the sequence %s was restarted, and may repeat values of these rows; call setval"
                .formatted(object.name()));
      }
    }
  }

  /**
   * Brings back the views on the object. A view returns if it needs no other dropped table, and was
   * dropped together with the table or with one of its predecessors, the tables that it has
   * replaced by a load. {@code drops} has the times of all these drops.
   *
   * <p>Of what a view needs, only other views come back with it. If it also needs a dropped table,
   * {@code bring} throws, and the view stays dropped with a note.
   */
  private void bringViews() {
    Set<HlcTimestamp> drops =
        kept.values().stream()
            .filter(table -> table.firstId() == wanted.spec().firstId())
            .map(KeptSchema::timeOf)
            .collect(Collectors.toSet());
    Dependencies graph = saved.dependencies();
    for (SqlObject view :
        Traverser.<SqlObject>forGraph(
                each -> Lists.transform(graph.viewsOn(each.oid()), View::object))
            .breadthFirst(wanted)) {
      Arrivals arrivals = arrivals();
      if (dropOf(view).filter(drops::contains).isPresent()
          && !view.equals(wanted)
          && !arrivals.isLive(view)) {
        List<SqlObject> objects = arrivals.withNeeds(List.of(view));
        try {
          bring(
              arrivals,
              objects.stream()
                  .filter(each -> graph.queryOf(each).isPresent() || isMaterialized(each))
                  .toList());
        } catch (SqlException e) {
          notes.add("the view %s stays dropped: %s".formatted(view.name(), e.getMessage()));
        }
      }
    }
  }

  private Arrivals arrivals() {
    return new Arrivals(
        saved, edit.schema(), edit.context().random(), dropOf(wanted).orElseThrow());
  }

  /**
   * Adds these kept objects to the draft. It changes nothing if it throws. Each table keeps its id
   * and its rows, except those of materialized views, which become new, empty tables.
   */
  private void bring(Arrivals arrivals, List<SqlObject> objects) {
    Arrivals.Fitted fitted = arrivals.fit(objects);
    checkViews(fitted.tables().values());
    Set<Integer> emptied =
        objects.stream()
            .filter(this::isMaterialized)
            .map(each -> each.spec().id())
            .collect(Collectors.toSet());
    edit.draft()
        .bringBack(
            fitted.tables().values(),
            table -> !emptied.contains(table.id()),
            Collections.max(kept.keySet()));
    notes.addAll(fitted.notes());
    for (TableSpec table : fitted.tables().values()) {
      SqlObject object = edit.schema().object(table.name()).orElseThrow();
      if (object.definition().body() instanceof ObjectDefinition.Materialized view) {
        edit.put(object, view.populated(false));
        notes.add(
            "the materialized view %s is empty until you refresh it"
                .formatted(table.visibleName()));
      } else if (table.id() != wanted.spec().id() && object.definition().owner().isEmpty()) {
        notes.add("also undropped: " + object.name());
      }
      edit.schema().databaseOf(table.name()).noteWeaker(object).ifPresent(notes::add);
    }
  }

  /**
   * Whether an object is a materialized view or belongs to one. Such objects return without rows,
   * because rows of their sources may have been erased.
   */
  private boolean isMaterialized(SqlObject object) {
    return saved
        .table(object.definition().owner().orElse(object.id()))
        .flatMap(Table::materialization)
        .isPresent();
  }

  /**
   * Refuses a returning view whose query no longer binds to the same columns. Its tables may have
   * changed since the drop.
   */
  private void checkViews(Collection<TableSpec> tables) {
    Schema all =
        edit.schema()
            .with(
                new StoredTables(
                    0,
                    Stream.concat(edit.schema().stored().all().stream(), tables.stream())
                        .toList()));
    for (TableSpec table : tables) {
      Schema after = all.around(table.name());
      Optional<View> view = after.object(table.name()).flatMap(after.dependencies()::queryOf);
      if (view.isPresent()
          && !(Views.isIntact(edit, after, view.get())
              && Views.hasSameColumns(edit, after, view.get()))) {
        throw SqlState.INVALID_OBJECT_DEFINITION.error(
            "the tables of the view %s have changed; create the view again", view.get().name());
      }
      // An object with both a query and a table is a materialized view. It must still keep the rows
      // of its sources in their residency domains.
      after
          .table(table.name())
          .filter(any -> view.isPresent())
          .ifPresent(rows ->
              Refresh.checkSources(new StoredContext(edit.context(), after, List.of()), rows));
    }
  }

  /**
   * Plans the validation of the returning tables' foreign keys, in two cases. If the parent was not
   * dropped together with the child, it may have lost rows since. And if a key that gives homes is
   * not valid, its validation moves the rows to their parents' homes.
   *
   * <p>Also adds the keys again that a drop has <b>severed</b>: removed from a child when it
   * dropped the parent. That needs the parent to be in the schema, and one of the two tables to be
   * returning now. A child that a restore has stored under another name is left alone.
   */
  private void bringForeignKeys() {
    Schema schema = edit.schema();
    for (Table child : schema.tables()) {
      for (Reference reference : schema.referencesFrom(child)) {
        if (wasDropped(child)
            && (!isSameDrop(child.object(), reference.parent().object())
                || (reference.givesHome() && !reference.key().isValid()))) {
          enforce(reference);
        }
      }
      for (Part.ForeignKey key :
          Iterables.filter(child.object().definition().severed(), Part.ForeignKey.class)) {
        schema
            .table(key.parent())
            .filter(parent -> (wasDropped(parent) || wasDropped(child)) && !child.object().isCopy())
            .ifPresent(parent -> rejoin(edit.current(child), key, parent));
      }
    }
  }

  /**
   * Adds a severed foreign key again. It only leaves a note if the tables no longer have the
   * columns, types, unique index or residency that the key needs, or if another constraint has
   * taken its name, or another key its columns.
   */
  private void rejoin(Table child, Part.ForeignKey key, Table parent) {
    Reference reference =
        new Reference(child, key.withNumber(child.definition().freePartNumber()), parent);
    if (reference.isEnforceable()
        && child.constraint(key.name()).isEmpty()
        && child.parts(Part.ForeignKey.class).stream()
            .noneMatch(other -> other.columns().equals(key.columns()))) {
      ObjectDefinition definition = child.object().definition();
      edit.put(
          child.spec(),
          definition.withSevered(
              definition.severed().stream().filter(other -> !other.equals(key)).toList()));
      enforce(reference);
    } else {
      notes.add(
          "%s lacks the foreign key %s, because the table has changed"
              .formatted(child.name(), key.name()));
    }
  }

  /** Makes writers obey a foreign key from now on, and plans the check of the existing rows. */
  private void enforce(Reference reference) {
    Part.ForeignKey key = reference.key().with(reference.key().name(), /* isValid= */ false);

    // A new revision of the parent stops its writers that don't know the key.
    edit.change(reference.parent(), TableDefinition::revised);
    validations.add(
        new Validation(
            edit.change(reference.child(), each -> each.with(key)), key, Optional.empty()));
  }

  private boolean wasDropped(Table table) {
    return kept.containsKey(table.spec().id());
  }

  private boolean isSameDrop(SqlObject first, SqlObject second) {
    return dropOf(first).equals(dropOf(second));
  }

  private Optional<HlcTimestamp> dropOf(SqlObject object) {
    return Optional.ofNullable(kept.get(object.spec().id())).map(KeptSchema::timeOf);
  }
}
