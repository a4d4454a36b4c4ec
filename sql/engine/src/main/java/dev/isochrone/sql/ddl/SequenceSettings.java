package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SequenceDefinition.Owner;
import dev.isochrone.sql.schema.SequenceDefinition.Restart;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Setbacks;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Definition.SequenceOptions;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import dev.isochrone.sql.write.Sequences;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Creates and changes sequences. Each change is a step that the {@code Editor} runs on an {@code
 * Edit}, which collects new definitions in a draft.
 *
 * <p>A sequence has a stored table with <b>counters</b> of how far nodes have reserved its values.
 * Each restart begins a new <b>generation</b> of these counters. An event such as a failover (a
 * <b>setback</b>) can lose a counter's last writes, so the counter then skips ahead by a multiple
 * of the sequence's <b>lead</b>. A generation stores a <b>mark</b> of the setbacks that were known
 * when it began.
 */
final class SequenceSettings {
  private SequenceSettings() {}

  static void create(Editor editor, Definition.CreateSequence create) {
    Edit done = editor.run(edit -> create(edit, create));
    if (!done.draft().isEmpty() && create.options().ownedBy().isPresent()) {
      String schema = done.namespaceFor(create.name()).name();
      SequenceHomes.followLocality(
          editor, (Sequence) done.schema().relation(schema, create.name().name()).orElseThrow());
    }
  }

  private static void create(Edit edit, Definition.CreateSequence create) {
    String schema = edit.namespaceFor(create.name()).name();
    if (edit.isFree(schema, create.name().name(), create.ifNotExists())) {
      SequenceDefinition definition = define(edit, create.options(), Types.INT8, Optional.empty());
      add(
          edit,
          schema,
          create.name().name(),
          withOwner(edit, schema, definition, create.options()),
          Layouts.pinned(edit.store().region()));
    }
  }

  /** Creates the sequence of a serial or identity column, and returns its name. */
  static String createFor(Edit edit, Table table, SqlColumn column, SequenceOptions options) {
    checkType(column.type(), "identity column");
    if (options
        .name()
        .flatMap(QualifiedName::schema)
        .filter(schema -> !schema.equals(table.schema()))
        .isPresent()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "sequence must be in same schema as table it is linked to");
    }
    String name =
        options
            .name()
            .map(QualifiedName::name)
            .orElseGet(
                () -> DefaultNames.ofRelation(edit.schema(), table, List.of(column.name()), "seq"));
    edit.checkFree(table.schema(), name);
    SequenceDefinition definition = define(edit, options, column.type(), Optional.empty());
    TableSpec.Placement placement = Layouts.anchor(table.spec().placement(), edit.store().region());
    add(
        edit,
        table.schema(),
        name,
        definition.ownedBy(Optional.of(new Owner(table.id(), column.number()))),
        placement);
    return name;
  }

  private static void add(
      Edit edit,
      String schema,
      String name,
      SequenceDefinition definition,
      TableSpec.Placement placement) {
    TableName stored = edit.storedName(schema, name);
    edit.create(
        Layouts.ofSingleRow(
            edit.draft().newTableId(stored),
            stored,
            placement,
            TableAttributes.DEFAULT.transactional()),
        name,
        definition);
  }

  static void alter(Editor editor, Definition.AlterSequence alter) {
    Edit done = editor.run(edit -> change(edit, alter));
    if (editor.transaction().isPresent()
        && done.resolver().find(alter.name()).orElse(null) instanceof Sequence next) {
      Sequence old = get(done.draft().basis(), next.oid());
      // After a failover, a counter skips values by the sequence's present settings, so these must
      // not change within a generation. A new generation therefore begins if the sequence now steps
      // to other values, as with a new increment. That is needless if the statement has RESTART,
      // which begins one anyway, or if the sequence never skips, because its lead is 0 before and
      // after.
      if (alter.options().restart().isEmpty()
          && !old.definition().hasStepsOf(next.definition())
          && (old.definition().lead() > 0 || next.definition().lead() > 0)) {
        carryOver(editor, old);
      }
      if (alter.options().ownedBy().isPresent()) {
        SequenceHomes.followLocality(editor, next);
      }
    }
  }

  /**
   * Restarts an edited sequence after all values that its former state may have handed out. This
   * begins a new generation of its counters.
   */
  static void carryOver(Editor editor, Sequence old) {
    long mark = Setbacks.markOf(editor.context().store());
    Restart position = Sequences.close(editor.context(), old);
    editor.run(edit -> {
      Sequence next = get(edit.schema(), old.oid());
      edit.put(
          next.object(),
          next.definition().restartedAt(position.value(), position.isCalled(), mark));
    });
  }

  static Sequence get(Schema schema, int oid) {
    return (Sequence)
        schema
            .relation(oid)
            .orElseThrow(
                () -> SqlState.UNDEFINED_TABLE.error("the sequence was dropped meanwhile"));
  }

  private static void change(Edit edit, Definition.AlterSequence alter) {
    if (alter.ifExists() && edit.resolver().find(alter.name()).isEmpty()) {
      edit.notice("relation \"" + alter.name().name() + "\" does not exist, skipping");
      return;
    }
    Sequence sequence = (Sequence) edit.relation(Definition.Kind.SEQUENCE, alter.name());
    SequenceDefinition old = sequence.definition();
    if (alter.options().ownedBy().isPresent()
        && old.owner()
            .flatMap(owner -> edit.schema().table(owner.table()))
            .filter(table -> table.columns().stream().anyMatch(sequence::isIdentityOf))
            .isPresent()) {
      throw SqlState.FEATURE_NOT_SUPPORTED.error("cannot change ownership of identity sequence");
    }

    SequenceDefinition definition = define(edit, alter.options(), old.type(), Optional.of(old));
    // A sequence that gives each home its own values needs settings by which every home gets some.
    if (!definition.suitsHomes()) {
      throw SequenceHomes.unsuitable(sequence);
    }
    edit.put(sequence.object(), withOwner(edit, sequence.schema(), definition, alter.options()));
  }

  static void restartAll(Edit edit, Table table) {
    for (Sequence sequence : edit.schema().sequencesOf(table)) {
      edit.put(
          sequence.object(),
          sequence
              .definition()
              .restartedAt(
                  sequence.definition().start(),
                  /* isCalled= */ false,
                  Setbacks.markOf(edit.store())));
    }
  }

  static void checkType(Type type, String what) {
    if (!List.of(Types.INT2, Types.INT4, Types.INT8).contains(type)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "%s type must be smallint, integer, or bigint", what);
    }
  }

  /**
   * Applies options to the old definition, or to PostgreSQL's defaults, and checks the result.
   * {@code ~maxOf(type)} is the lowest value of a type.
   */
  private static SequenceDefinition define(
      Edit edit, SequenceOptions options, Type defaultType, Optional<SequenceDefinition> old) {
    Type type = options.type().map(edit.resolver()::type).orElse(defaultType);
    checkType(type, "sequence");
    long increment =
        options.increment().or(() -> old.map(SequenceDefinition::increment)).orElse(1L);
    if (increment == 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("INCREMENT must not be zero");
    }
    // A limit that was that of the old type follows the new type.
    long max =
        limit(
            options.max(),
            old.map(each -> each.max() == maxOf(each.type()) ? maxOf(type) : each.max()),
            increment > 0 ? maxOf(type) : -1);
    long min =
        limit(
            options.min(),
            old.map(each -> each.min() == ~maxOf(each.type()) ? ~maxOf(type) : each.min()),
            increment > 0 ? 1 : ~maxOf(type));
    if (max > maxOf(type) || min < ~maxOf(type)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "MINVALUE or MAXVALUE is out of range for sequence data type %s", type);
    } else if (min >= max) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "MINVALUE (%s) must be less than MAXVALUE (%s)", min, max);
    }
    long start =
        within(
            "START",
            options
                .start()
                .or(() -> old.map(SequenceDefinition::start))
                .orElse(increment > 0 ? min : max),
            min,
            max);
    long mark = Setbacks.markOf(edit.store());
    SequenceDefinition definition =
        new SequenceDefinition(
            type,
            start,
            increment,
            min,
            max,
            options.isCycle().or(() -> old.map(SequenceDefinition::isCycle)).orElse(false),
            old.map(SequenceDefinition::restart)
                .orElse(new Restart(0, start, /* isCalled= */ false)),
            old.flatMap(SequenceDefinition::owner),
            old.map(SequenceDefinition::setbacks).orElse(mark),
            old.flatMap(SequenceDefinition::homes),
            cache(edit, options, old));
    return options
        .restart()
        .map(value ->
            definition.restartedAt(
                within("RESTART", value.orElse(start), min, max), /* isCalled= */ false, mark))
        .orElse(definition);
  }

  /** The {@code CACHE} of a sequence. Below the format level {@code SQL_OBJECTS} it is always 1. */
  private static long cache(Edit edit, SequenceOptions options, Optional<SequenceDefinition> old) {
    return edit.store().isOn(FormatFeature.SQL_OBJECTS)
        ? options.cache().or(() -> old.map(SequenceDefinition::cache)).orElse(1L)
        : 1;
  }

  private static long maxOf(Type type) {
    return Long.MAX_VALUE >> (Long.SIZE - Byte.SIZE * type.length());
  }

  /**
   * Chooses a limit.
   *
   * @param written empty if the statement does not name the limit; an empty value for {@code NO
   *     MINVALUE} or {@code NO MAXVALUE}
   */
  private static long limit(Optional<OptionalLong> written, Optional<Long> old, long byDefault) {
    return written.map(value -> value.orElse(byDefault)).or(() -> old).orElse(byDefault);
  }

  private static long within(String what, long value, long min, long max) {
    if (value < min) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "%s value (%s) cannot be less than MINVALUE (%s)", what, value, min);
    } else if (value > max) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "%s value (%s) cannot be greater than MAXVALUE (%s)", what, value, max);
    }
    return value;
  }

  private static SequenceDefinition withOwner(
      Edit edit, String schema, SequenceDefinition definition, SequenceOptions options) {
    // Reversed, the parts are column, table and schema. OWNED BY NONE has no parts, and null means
    // no such clause.
    List<String> parts = options.ownedBy().map(Lists::reverse).orElse(null);
    if (parts == null || parts.isEmpty()) {
      return parts == null ? definition : definition.ownedBy(Optional.empty());
    } else if (parts.size() < 2) {
      throw SqlState.SYNTAX_ERROR
          .error("invalid OWNED BY option")
          .withHint("Specify OWNED BY table.column or OWNED BY NONE.");
    }
    Table table =
        edit.table(new QualifiedName(0, parts.stream().skip(2).findFirst(), parts.get(1)));
    if (!table.schema().equals(schema)) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "sequence must be in same schema as table it is linked to");
    }
    int column = Columns.get(table, parts.get(0)).number();
    return definition.ownedBy(Optional.of(new Owner(edit.adopt(table).id(), column)));
  }
}
