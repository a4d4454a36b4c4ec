package dev.isochrone.sql.ddl;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Deferral;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Definition.Kind;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Option;
import dev.isochrone.sql.syntax.RoleSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Runs {@code ALTER} of tables, and dispatches that of other relations, types and schemas.
 *
 * <p>Each action of {@code ALTER TABLE} becomes one or more <b>steps</b>, functions that change an
 * {@link Edit}. For example, {@code ADD COLUMN} adds the column, fills it, and then adds each of
 * its constraints. If no step needs work on rows, all steps are stored as one change. Otherwise
 * they run one after the other, each with its rewrite or <b>validation</b>, which checks or indexes
 * the existing rows.
 *
 * <p>An edit named {@code view} is only for looking objects up, and is never stored. A {@code
 * Table} is immutable, so {@code edit.current} returns its form after the changes so far.
 */
final class Alterations {
  private final Editor editor;
  private final Table table;

  /**
   * All changes of types in the statement. They run as one action, so the rows are rewritten once.
   */
  private final List<Alteration.SetType> newTypes;

  private Alterations(Editor editor, Table table, List<Alteration> actions) {
    this.newTypes = ImmutableList.copyOf(Iterables.filter(actions, Alteration.SetType.class));
    this.editor = editor;
    this.table = table;
  }

  /**
   * Chooses the weakest way to lock that suits all actions of the statement. From weak to strong:
   * {@code BESIDE_WRITERS} lets writers go on. {@code GENTLY} locks them out, but lets new ones
   * pass while it waits for the lock. {@code WITHOUT_WRITERS} locks out writers, and {@code
   * WITHOUT_READERS} also readers.
   */
  static Editor.Mode modeOf(Definition.Alter alter) {
    if (alter.actions().stream().allMatch(Alterations::isTuning)) {
      return Editor.Mode.BESIDE_WRITERS;
    } else if (alter.actions().stream()
        .allMatch(action ->
            action instanceof Alteration.ValidateConstraint
                || (action instanceof Alteration.AddConstraint add && !add.isValid()))) {
      return Editor.Mode.GENTLY;
    }
    return alter.actions().stream()
            .allMatch(action -> addsForeignKey(action) || action instanceof Alteration.SetTriggers)
        ? Editor.Mode.WITHOUT_WRITERS
        : Editor.Mode.WITHOUT_READERS;
  }

  private static boolean isTuning(Alteration action) {
    return action instanceof Alteration.Tune
        || action instanceof Alteration.Cluster
        || (action instanceof Alteration.SetOptions set
            && set.options().stream().allMatch(Option::isForSpeed));
  }

  private static boolean addsForeignKey(Alteration action) {
    return action instanceof Alteration.AddConstraint add
        && add.constraint() instanceof Constraint.ForeignKey;
  }

  static void run(Editor editor, Definition.Alter alter) {
    Edit view = editor.view();
    boolean isRelation = !alter.kind().isType() && alter.kind() != Kind.SCHEMA;
    if (isRelation && alter.ifExists() && view.resolver().find(alter.name()).isEmpty()) {
      editor
          .context()
          .notice(
              SqlState.SUCCESSFUL_COMPLETION.error(
                  "relation \"%s\" does not exist, skipping", alter.name().name()));
    } else if (Attachments.isAction(alter.actions().get(0))) {
      Attachments.run(editor, alter.name(), alter.actions().get(0));
    } else if (alter.actions().get(0) instanceof Alteration.Rename rename) {
      editor.run(edit -> Renames.object(edit, alter.kind(), alter.name(), rename.newName()));
    } else if (alter.actions().get(0) instanceof Alteration.SetSchema set) {
      editor.run(edit -> Renames.setSchema(edit, alter.kind(), alter.name(), set.schema()));
    } else if (alter.actions().get(0) instanceof Alteration.RenameLabel rename) {
      LabelRename.run(editor, alter.name(), rename);
    } else if (alter.actions().get(0) instanceof Alteration.RenameColumn rename) {
      editor.run(edit -> Renames.column(edit, edit.resolver().relation(alter.name()), rename));
    } else if (alter.actions().stream().allMatch(Alteration.SetOwner.class::isInstance)) {
      RoleSpec owner =
          ((Alteration.SetOwner) alter.actions().get(alter.actions().size() - 1)).role();
      editor.run(edit -> find(edit, alter).ifPresent(object -> Owners.set(edit, object, owner)));
    } else if (alter.kind() == Kind.INDEX
        && alter.actions().get(0) instanceof Alteration.Tune tune) {
      EditRights.requireAlterable(
          view, ((Index) view.relation(Kind.INDEX, alter.name())).table().object());
      editor.run(
          edit -> Tuning.alterIndex(edit, (Index) edit.relation(Kind.INDEX, alter.name()), tune));
    } else if (alter.kind() == Kind.VIEW
        && alter.actions().get(0) instanceof Alteration.SetOptions set) {
      editor.run(
          edit -> Views.setOptions(edit, edit.relation(Kind.VIEW, alter.name()), set.options()));
    } else if (alter.kind() == Kind.SEQUENCE
        && alter.actions().get(0) instanceof Alteration.SetOptions set) {
      SequenceHomes.set(editor, alter.name(), set.options());
    } else {
      EditRights.requireAlterable(view, view.table(alter.name()).object());
      Table table = view.table(alter.name());
      // A change of only the locality rewrites the table while others go on writing it.
      if (setsOnlyLocality(editor, table, alter)) {
        // The table needs all its future homes. It is not locked yet, so this wait stops no writer.
        if (editor.context().workspace().isLockable(table.spec())) {
          editor.context().store().awaitRegions(table.spec(), editor.context()::checkCancelled);
        }
        OnlineRewrites.run(editor, table, inner -> alterTable(inner, view.schema(), table, alter));
      } else {
        alterTable(editor, view.schema(), table, alter);
      }
    }
  }

  /**
   * Runs the actions, and then what follows from them for the table's sequences, children and
   * residency. {@code VALIDATE CONSTRAINT} comes last.
   */
  private static void alterTable(
      Editor editor, Schema before, Table table, Definition.Alter alter) {
    new Alterations(editor, table, alter.actions()).runAll(alter.actions());
    alter.actions().forEach(action -> Identities.alterSequence(editor, table, action));
    boolean isPlaced = setsPlacement(editor, alter);
    editor.whenClosed(closed -> SequenceHomes.follow(closed, table, before, isPlaced));
    if (isPlaced) {
      ChildHomes.followParent(editor, table);
    }
    for (var set : Iterables.filter(alter.actions(), Alteration.SetOptions.class)) {
      Residencies.apply(editor, table, set.options());
    }
    for (var action : Iterables.filter(alter.actions(), Alteration.ValidateConstraint.class)) {
      Validation.repeat(editor, table, action.name());
    }
  }

  /**
   * Whether the statement's only action sets options of the locality, and they concern this table:
   * they give it a locality, or change the homes of the one that it has.
   */
  private static boolean setsOnlyLocality(Editor editor, Table table, Definition.Alter alter) {
    return alter.actions().size() == 1
        && alter.actions().get(0) instanceof Alteration.SetOptions set
        && set.options().stream().allMatch(option -> Localities.OPTIONS.contains(option.name()))
        && new Localities(TableOptions.ofTable(set.options(), editor.context())).concerns(table);
  }

  private static boolean setsPlacement(Editor editor, Definition.Alter alter) {
    return alter.actions().stream()
        .anyMatch(action ->
            action instanceof Alteration.SetOptions set
                && TableOptions.ofTable(set.options(), editor.context()).hasPlacement());
  }

  /** Empty for an index, which always has the owner of its table. */
  private static Optional<Guarded> find(Edit edit, Definition.Alter alter) {
    return switch (alter.kind()) {
      case COLLATION, EXTENSION ->
          AddOns.find(edit, alter.kind(), alter.name(), /* maySkip= */ false).map(Guarded::of);
      case TYPE, DOMAIN -> Optional.of(Guarded.of(UserTypes.get(edit, alter.name()).object()));
      case SCHEMA -> Optional.of(Guarded.of(edit.schema(), edit.namespace(alter.name().name())));
      case TABLE, VIEW, MATERIALIZED_VIEW, INDEX, SEQUENCE ->
          Optional.of(edit.resolver().relation(alter.name()))
              .filter(relation -> !(relation instanceof Index))
              .map(relation -> Guarded.of(edit.schema(), relation));
    };
  }

  private void runAll(List<Alteration> written) {
    // Of the changes of types only the first is kept, which stands for all: its index in newTypes
    // is 0. Other actions are not in that list, and have the index -1.
    List<Alteration> actions =
        written.stream()
            .filter(action -> newTypes.indexOf(action) <= 0)
            .sorted(Comparator.comparingInt(this::pass))
            .toList();
    if (editor.tryAsOneChange(
        actions.stream()
            .<Consumer<Edit>>map(
                action -> edit -> steps(edit, action).forEach(step -> step.accept(edit)))
            .toList())) {
      return;
    }
    for (int i = 0; i < actions.size(); i++) {
      try {
        run(actions.get(i));
      } catch (SqlException e) {
        throw (i == 0 || editor.transaction().isPresent())
            ? e
            : e.withHint("The statement's other actions may have taken effect.");
      }
    }
  }

  /**
   * Returns the rank by which the actions are sorted. The order is PostgreSQL's: drops, changes of
   * types, new columns, the rest, and foreign keys. A column that a {@code USING} reads is dropped
   * after the changes of types.
   */
  private int pass(Alteration action) {
    if (action instanceof Alteration.DropColumn drop && isReadByUsing(drop.column())) {
      return 2;
    } else if (action instanceof Alteration.DropColumn
        || action instanceof Alteration.DropConstraint
        || action instanceof Alteration.DropIdentity
        || action instanceof Alteration.DropExpression
        || (action instanceof Alteration.SetDefault set && set.value().isEmpty())
        || (action instanceof Alteration.SetNotNull notNull && !notNull.isNotNull())) {
      return 0;
    } else if (addsForeignKey(action)) {
      return 5;
    } else if (action instanceof Alteration.SetOptions set
        && set.options().stream().anyMatch(option -> option.name().equals("home_of"))) {
      return 6; // It needs its foreign key.
    }
    return action instanceof Alteration.SetType
        ? 1
        : action instanceof Alteration.AddColumn ? 3 : 4;
  }

  private boolean isReadByUsing(String column) {
    return newTypes.stream()
        .flatMap(set -> set.using().stream())
        .flatMap(using -> Mention.in(using.text()).stream())
        .anyMatch(used -> used.kind() == Mention.Kind.COLUMN && used.name().name().equals(column));
  }

  /**
   * Runs the steps of one action. If a later step of {@code ADD COLUMN} fails, the column is
   * dropped again.
   */
  private void run(Alteration action) {
    Edit view = editor.view();
    List<Consumer<Edit>> steps = steps(view, action);
    view.notices().forEach(editor.context()::notice);
    for (int i = 0; i < steps.size(); i++) {
      try {
        editor.run(steps.get(i));
      } catch (RuntimeException e) {
        if (i > 0 && action instanceof Alteration.AddColumn add) {
          editor.undo(
              e,
              edit ->
                  new Removal(edit, /* isCascade= */ true)
                      .dropColumn(edit.current(table), add.column().name()));
        }
        throw e;
      }
    }
  }

  /**
   * Translates an action into steps, each of which needs at most one validation or rewrite. Actions
   * that {@code alterTable} runs itself, such as {@code VALIDATE CONSTRAINT}, have no steps.
   */
  private List<Consumer<Edit>> steps(Edit view, Alteration action) {
    Table now = view.current(table);
    return switch (action) {
      case Alteration.AddColumn add -> addColumn(view, now, add);
      case Alteration.DropColumn drop -> dropColumn(view, now, drop);
      case Alteration.AddConstraint add -> addConstraint(add.constraint(), add.isValid());
      case Alteration.AdoptIndex adopt ->
          adopt.isPrimary()
              ? makePrimary(now, adopt)
              : List.of(step((edit, current) -> Constraints.adoptIndex(edit, current, adopt)));
      case Alteration.DropConstraint drop -> dropConstraint(view, now, drop);
      case Alteration.AlterConstraint alter ->
          List.of(step((edit, current) -> Constraints.alter(edit, current, alter)));
      case Alteration.Tune tune ->
          List.of(step((edit, current) -> Tuning.alterTable(edit, current, tune)));
      case Alteration.Cluster cluster ->
          List.of(step((edit, current) -> Tuning.cluster(edit, current, cluster.index())));
      case Alteration.SetTriggers set ->
          List.of(step((edit, current) -> TriggerDefinitions.setMode(edit, current, set)));
      case Alteration.SetDefault set ->
          List.of(step((edit, current) -> Columns.setDefault(edit, current, set)));
      case Alteration.AddIdentity add ->
          List.of(step((edit, current) -> Identities.add(edit, current, add)));
      case Alteration.SetIdentity set ->
          List.of(step((edit, current) -> Identities.set(edit, current, set)));
      case Alteration.DropIdentity drop ->
          List.of(step((edit, current) -> Identities.drop(edit, current, drop)));
      case Alteration.DropExpression drop ->
          List.of(step((edit, current) -> GeneratedColumns.dropExpression(edit, current, drop)));
      case Alteration.SetNotNull set ->
          List.of(
              set.isNotNull()
                  ? notNull(set.column())
                  : step((edit, current) -> Columns.dropNotNull(edit, current, set.column())));
      case Alteration.SetType _ ->
          // The first change of a type stands for all.
          setTypes(view, now);
      case Alteration.SetOwner set ->
          List.of(
              step((edit, current) -> Owners.set(edit, Guarded.of(current.object()), set.role())));
      case Alteration.SetRowSecurity set ->
          List.of(step((edit, current) -> Policies.enable(edit, current, set)));
      case Alteration.RenameConstraint rename ->
          List.of(step((edit, current) -> Renames.constraint(edit, current, rename)));
      case Alteration.SetOptions set -> {
        List<Option> others =
            set.options().stream().filter(option -> !Residencies.isSetBy(option)).toList();
        yield setOptions(view, now, TableOptions.ofTable(others, editor.context()));
      }
      default -> List.of();
    };
  }

  private Consumer<Edit> step(BiConsumer<Edit, Table> body) {
    return edit -> body.accept(edit, edit.current(table));
  }

  private Consumer<Edit> notNull(String column) {
    return step((edit, current) -> Columns.setNotNull(edit, current, column));
  }

  private List<Consumer<Edit>> addColumn(Edit view, Table now, Alteration.AddColumn add) {
    String name = add.column().name();
    if (now.column(name).isPresent()) {
      view.skipIf(add.ifNotExists(), Columns.exists(now, name));
      return List.of();
    }
    List<Consumer<Edit>> steps = new ArrayList<>();
    steps.add(step((edit, current) -> Columns.add(edit, current, add.column())));
    steps.add(step((edit, current) -> Columns.fill(edit, current, name)));
    if (add.column().isNotNull()) {
      steps.add(notNull(name));
    }
    // The primary key comes last, because dropping the column after a failure can't remove it.
    add.constraints().stream()
        .sorted(Comparator.comparing(each -> each instanceof Constraint.Key key && key.isPrimary()))
        .forEach(constraint -> steps.addAll(addConstraint(constraint, /* isValid= */ true)));
    return steps;
  }

  private List<Consumer<Edit>> addConstraint(Constraint constraint, boolean isValid) {
    if (constraint instanceof Constraint.Check check) {
      return List.of(step((edit, current) -> Constraints.addCheck(edit, current, check, isValid)));
    } else if (constraint instanceof Constraint.Exclusion exclusion) {
      return List.of(step((edit, current) -> Indexes.addExclusion(edit, current, exclusion)));
    } else if (constraint instanceof Constraint.ForeignKey key) {
      return List.of(
          step((edit, current) ->
              Constraints.noteRemoteParents(
                  edit, Constraints.addForeignKey(edit, current, key, isValid))));
    }
    Constraint.Key key = (Constraint.Key) constraint;
    List<Consumer<Edit>> steps = new ArrayList<>();
    // A primary key that an index must enforce needs NOT NULL first. The rewrite for a stored key
    // checks that itself.
    for (String column : key.isPrimary() ? key.columns() : List.<String>of()) {
      steps.add(
          step((edit, current) -> {
            if (!Layouts.canBeKey(current, Indexes.columnsOf(current, key))) {
              Columns.setNotNull(edit, current, column);
            }
          }));
    }
    steps.add(
        step((edit, current) ->
            Indexes.addKey(edit, current, key, 0, /* allowsPlainKeys= */ false)));
    return steps;
  }

  private List<Consumer<Edit>> setTypes(Edit view, Table now) {
    List<Reference> keys =
        newTypes.stream()
            .flatMap(set -> Columns.keysAtRisk(view, now, set).stream())
            .distinct()
            .toList();
    // A key is at risk if its rows may no longer match after the change. Such keys must be checked
    // again, and only a transaction hides the new values until then. So they are refused without
    // one. A key that gives homes is always refused.
    if (keys.stream().anyMatch(key -> key.givesHome() || editor.transaction().isEmpty())) {
      throw Columns.inForeignKey();
    }
    List<Consumer<Edit>> steps = new ArrayList<>();
    steps.add(
        step((edit, current) -> newTypes.forEach(set -> Columns.setType(edit, current, set))));
    keys.forEach(key -> steps.add(edit -> Constraints.recheck(edit, key)));
    return steps;
  }

  /**
   * Runs {@code ADD PRIMARY KEY USING INDEX}. Rows are stored by their primary key, so the index is
   * dropped, and the key is added like a new one.
   */
  private List<Consumer<Edit>> makePrimary(Table now, Alteration.AdoptIndex adopt) {
    Index index = Constraints.adoptable(now, adopt.index());
    List<String> columns =
        now.positions(index.definition().columns()).stream()
            .map(at -> now.columns().get(at).name())
            .toList();
    var key =
        new Constraint.Key(
            0,
            adopt.name().or(() -> Optional.of(index.name())),
            /* isPrimary= */ true,
            columns,
            Deferral.NOT_DEFERRABLE,
            /* areNullsEqual= */ false);
    List<Consumer<Edit>> steps = new ArrayList<>();
    steps.add(edit -> new Removal(edit, /* isCascade= */ false).dropRelation(index.oid()));
    steps.addAll(addConstraint(key, /* isValid= */ true));
    return steps;
  }

  private List<Consumer<Edit>> dropColumn(Edit view, Table now, Alteration.DropColumn drop) {
    Optional<SqlColumn> column = now.column(drop.column());
    if (column.isEmpty()) {
      view.skipIf(drop.ifExists(), Columns.undefined(now, drop.column()));
      return List.of();
    }
    List<Consumer<Edit>> steps = new ArrayList<>();
    // The column is part of the stored key. Drop what depends on the column, and rewrite the table
    // without that key, before the column itself goes.
    if (now.primary().definition().columns().contains(column.get().number())) {
      steps.add(
          step((edit, current) ->
              new Removal(edit, drop.isCascade()).dropDependents(current, drop.column())));
      steps.add(step(Alterations::dropKey));
    }
    steps.add(
        step((edit, current) ->
            new Removal(edit, drop.isCascade()).dropColumn(current, drop.column())));
    return steps;
  }

  private List<Consumer<Edit>> dropConstraint(
      Edit view, Table now, Alteration.DropConstraint drop) {
    Optional<Part> part = now.constraint(drop.name());
    if (part.isEmpty()) {
      view.skipIf(drop.ifExists(), Constraints.undefined(now, drop.name()));
      return List.of();
    }
    Consumer<Edit> remove =
        step((edit, current) ->
            new Removal(edit, drop.isCascade())
                .dropConstraint(
                    current,
                    current
                        .constraint(drop.name())
                        .orElseThrow(() -> Constraints.undefined(current, drop.name()))));
    return part.get().equals(now.primary().definition())
        ? List.of(remove, step(Alterations::dropKey))
        : List.of(remove);
  }

  /** Removes the primary key, which rewrites the table with a hidden key. */
  private static void dropKey(Edit edit, Table table) {
    Part key = table.primary().definition();
    // Comments and hints of a part are stored under its negated number.
    edit.put(table.spec(), table.object().definition().withoutRemarks(-key.number()));
    Rewrite.planKey(
        edit, edit.current(table), table.definition().without(key), table.spec().placement(), 0);
  }

  private List<Consumer<Edit>> setOptions(Edit view, Table now, TableOptions options) {
    Localities localities = new Localities(options);
    List<Consumer<Edit>> steps =
        new ArrayList<>(
            localities.concerns(now)
                ? localities.steps(view, now)
                : List.of(step((edit, current) -> relocate(edit, current, options))));
    steps.add(step((edit, current) -> MultiMasterTables.declare(edit, current, options)));
    steps.add(step((edit, current) -> setAttributes(edit, current, options)));
    return steps;
  }

  /**
   * Plans the rewrite for another placement, if the options give one. The partition key stays,
   * unless the options name another one, or a new home column: the number 0 then lets the layout
   * choose it. A home column becomes {@code NOT NULL}.
   */
  private static void relocate(Edit edit, Table table, TableOptions options) {
    if (options.hasPlacement()) {
      Edit.checkTransactional(table.spec());

      int named = options.partitionKeyColumns(table, table.primary().definition().columns());
      int partitionKeyColumns =
          named > 0 || options.has("home_column") ? named : table.spec().partitionKeyColumns();
      TableDefinition definition =
          options
              .homeColumn(table)
              .map(home -> table.definition().with(home.withNotNull(true)))
              .orElse(table.definition());
      Rewrite.planKey(edit, table, definition, options.placementOf(table), partitionKeyColumns);
    }
  }

  private static void setAttributes(Edit edit, Table table, TableOptions options) {
    // A window of history applies to all stored tables of the table, such as its indexes.
    for (TableSpec spec : options.has("history") ? table.specs() : List.<TableSpec>of()) {
      edit.put(
          spec.with(options.applyTo(spec.attributes())),
          edit.schema().object(spec.name()).orElseThrow().definition());
    }
    options.noteRemarks(edit, table);
    SurviveOption.set(edit, edit.current(table), options);
    options.setPastReaders(edit, edit.current(table));
    options.ttl(table).ifPresent(ttl -> TtlOption.set(edit, edit.adopt(edit.current(table)), ttl));
  }
}
