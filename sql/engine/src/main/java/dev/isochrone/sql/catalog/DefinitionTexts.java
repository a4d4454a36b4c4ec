package dev.isochrone.sql.catalog;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Suppliers;
import com.google.common.collect.Lists;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.bind.ViewText;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.IndexShape;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.schema.OperatorClasses;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Prints definitions as {@code pg_get_constraintdef} and its like do. Clients parse these texts, so
 * each space counts. The pretty forms omit needless parentheses and schemas.
 */
final class DefinitionTexts {

  private final Library library;
  private final Supplier<Library> whole;

  /** The library binds the expressions whose pretty form is wanted. */
  DefinitionTexts(Library library) {
    this.library = library;
    this.whole =
        Suppliers.memoize(
            () -> new Library(library.routines().with(this::define), library.tables()));
  }

  /** The library with the functions of this class, which views may call too. */
  Library library() {
    return whole.get();
  }

  void define(Overloads functions) {
    TriggerRows.define(functions, library);
    functions.scalar("pg_get_expr(pg_node_tree, oid) text", call -> respell(call, call.text(0)));
    functions.scalar(
        "pg_get_expr(pg_node_tree, oid, bool) text", call -> respell(call, expression(call)));
    functions.scalar("pg_get_constraintdef(oid) text", call -> constraint(call, false));
    functions.scalar("pg_get_constraintdef(oid, bool) text", call -> constraint(call, call.get(1)));
    functions.scalar("pg_get_indexdef(oid) text", call -> index(call, 0, false));
    functions.scalar(
        "pg_get_indexdef(oid, int4, bool) text", call -> index(call, call.integer(1), call.get(2)));
    for (String arguments : List.of("oid", "oid, bool", "oid, int4", "text", "text, bool")) {
      functions.scalar("pg_get_viewdef(" + arguments + ") text", this::view);
    }
  }

  /**
   * Adds the schemas that the session's search path needs. A partition's bound is no expression,
   * and stays as it is.
   */
  private static String respell(FunctionCall call, String text) {
    return PartitionRows.isBound(text) ? text : new ObjectNames(Visible.of(call)).respell(text);
  }

  /**
   * Answers {@code pg_get_expr} with its argument for the pretty form. The catalog passes only a
   * text, so this finds out where the text comes from: an index, a default, or else a condition.
   * Bounds of partitions and texts of policies are returned as they are.
   */
  private String expression(FunctionCall call) {
    Visible visible = Visible.of(call);
    String text = call.text(0);
    Optional<Table> table = visible.relation(call.integer(1), Table.class);
    if (table.isEmpty()
        || PartitionRows.isBound(text)
        || !call.<Boolean>get(2)
        || table.get().parts(Part.Policy.class).stream()
            .anyMatch(policy -> policy.texts().contains(text))) {
      return text;
    }
    for (Index index : table.get().allIndexes()) {
      if (expressions(index).equals(Optional.of(text))) {
        return index.shape().expressions().stream()
            .map(each -> index.formula(each).text(/* isPretty= */ true))
            .collect(joining(", "));
      }
    }
    Type type =
        table.get().columns().stream()
            .filter(column -> column.defaultText().equals(Optional.of(text)))
            .map(SqlColumn::type)
            .findFirst()
            .orElse(Types.BOOL);
    return pretty(visible, table.get(), text, type);
  }

  /** The value of {@code pg_index.indexprs}. */
  static Optional<String> expressions(Index index) {
    return index.shape().expressions().stream().reduce((left, right) -> left + ", " + right);
  }

  private String pretty(Visible visible, Table table, String text, Type type) {
    Context context = StoredContext.of(visible.context());
    return Expressions.over(
            library,
            context,
            table.name(),
            table.fields(),
            Parser.expression(text),
            type,
            "DEFAULT")
        .text(/* isPretty= */ true);
  }

  private @Nullable String constraint(FunctionCall call, boolean isPretty) {
    Visible visible = Visible.of(call);
    long oid = call.integer(0);
    Table table = visible.tableOfPart(oid).orElse(null);
    if (table == null) {
      return DomainRows.definition(library, visible, (int) oid, isPretty).orElse(null);
    }
    DumpForm dump = new DumpForm(visible);
    // The dummy check has the OID of its table.
    if (oid == table.oid() && dump.needsCarrier(table)) {
      // In a dump, a table without a primary key gets a dummy check that carries its placement as a
      // comment.
      return "CHECK (true)" + dump.commentOf(table);
    }
    for (Index key : PartRows.keys(table)) {
      if (key.oid() == oid && key.kind() == Index.Kind.EXCLUSION) {
        return exclusion(visible, key, isPretty);
      } else if (key.oid() == oid) {
        return (key.kind() == Index.Kind.PRIMARY ? "PRIMARY KEY " : "UNIQUE ")
            + (key.shape().areNullsEqual() ? "NULLS NOT DISTINCT " : "")
            + columns(table, key.definition().columns())
            + deferral(key.definition())
            + (key.kind() == Index.Kind.PRIMARY ? dump.commentOf(table) : "");
      }
    }
    for (Part.Trigger trigger : table.triggers()) {
      if (table.oid(trigger) == oid) {
        return "TRIGGER" + deferral(trigger);
      }
    }
    for (Part.Check check : table.parts(Part.Check.class)) {
      if (table.oid(check) == oid) {
        String text = isPretty ? pretty(visible, table, check.text(), Types.BOOL) : check.text();
        return "CHECK (" + respell(call, text) + ")" + validity(check);
      }
    }
    return visible.schema().referencesFrom(table).stream()
        .filter(reference -> table.oid(reference.key()) == oid)
        .map(reference -> foreignKey(visible, reference) + dump.commentOf(reference))
        .findFirst()
        .orElse(null);
  }

  private static String foreignKey(Visible visible, Reference reference) {
    Part.ForeignKey key = reference.key();
    Table parent = reference.parent();
    return "FOREIGN KEY "
        + columns(reference.child(), key.columns())
        + " REFERENCES "
        + new ObjectNames(visible).relationName(parent.schema(), parent.name())
        + columns(parent, key.parentColumns())
        + (key.isMatchFull() ? " MATCH FULL" : "")
        + onEvent("UPDATE", key.onUpdate())
        + onEvent("DELETE", key.onDelete())
        + deferral(key)
        + validity(key);
  }

  private static String onEvent(String event, Constraint.Action action) {
    return action == Constraint.Action.NO_ACTION ? "" : " ON " + event + " " + action(action);
  }

  static String action(Constraint.Action action) {
    return action.name().replace('_', ' ');
  }

  private static String deferral(Part part) {
    return switch (part.deferral()) {
      case NOT_DEFERRABLE -> "";
      case INITIALLY_IMMEDIATE -> " DEFERRABLE";
      case INITIALLY_DEFERRED -> " DEFERRABLE INITIALLY DEFERRED";
    };
  }

  private static String validity(Part part) {
    return part.isValid() ? "" : " NOT VALID";
  }

  /**
   * Answers {@code pg_get_indexdef}: the whole definition if {@code column} is 0, and else the text
   * of that column of the index, counted from 1.
   */
  private static @Nullable String index(FunctionCall call, long column, boolean isPretty) {
    Visible visible = Visible.of(call);
    Index index = visible.relation(call.integer(0), Index.class).orElse(null);
    if (index == null) {
      return null;
    } else if (column == 0) {
      return index(visible, index, isPretty);
    }
    List<String> texts = new ArrayList<>(index.keyTexts(isPretty));
    index
        .shape()
        .included()
        .forEach(number -> texts.add(Names.quote(columnName(index.table(), number))));
    return (column < 0 || column > texts.size()) ? "" : texts.get((int) column - 1);
  }

  static String index(Visible visible, Index index, boolean isPretty) {
    Table table = index.table();
    IndexShape shape = index.shape();
    ObjectNames names = new ObjectNames(visible);
    List<String> keys = Lists.transform(index.keyTexts(isPretty), names::respell);
    return "CREATE %sINDEX %s ON %s%s USING %s (%s)%s%s"
        .formatted(
            index.isUnique() && index.kind() != Index.Kind.EXCLUSION ? "UNIQUE " : "",
            Names.quote(index.name()),
            (table.isPartitioned() && !isPretty) ? "ONLY " : "",
            isPretty
                ? new ObjectNames(visible).relationName(table.schema(), table.name())
                : ObjectNames.qualified(table.schema(), table.name()),
            shape.method(),
            IntStream.range(0, index.columns().size())
                .mapToObj(i ->
                    keys.get(i)
                        + shape
                            .keys()
                            .get(i)
                            .operatorClass()
                            .map(name -> " " + operatorClass(visible, name))
                            .orElse("")
                        + order(index.definition().orders().get(i)))
                .collect(joining(", ")),
            (shape.included().isEmpty() ? "" : " INCLUDE " + columns(table, shape.included()))
                + (shape.areNullsEqual() ? " NULLS NOT DISTINCT" : "")
                + options(index),
            index
                .predicate()
                .map(predicate -> " WHERE " + names.respell(predicate.text(isPretty)))
                .orElse(""));
  }

  /**
   * Prints the options of an index, each of which is stored as {@code name=value}. PostgreSQL
   * quotes each value that is no identifier, so here only {@code off} stays bare.
   */
  private static String options(Index index) {
    List<String> options = index.hints().options();
    return options.isEmpty()
        ? ""
        : options.stream()
            .map(option -> option.matches(".*=off") ? option : option.replace("=", "='") + "'")
            .collect(joining(", ", " WITH (", ")"));
  }

  /**
   * Prints an operator class. One of {@code pg_trgm} gets its schema if the search path lacks that
   * schema.
   */
  private static String operatorClass(Visible visible, String name) {
    return visible
        .schema()
        .extension(Extension.PG_TRGM)
        .filter(owner ->
            OperatorClasses.isOfTrigrams(Optional.of(name))
                && !visible.path(/* withImplicit= */ true).contains(owner.schema()))
        .map(owner -> ObjectNames.qualified(owner.schema(), name))
        .orElse(name);
  }

  private static String exclusion(Visible visible, Index index, boolean isPretty) {
    ObjectNames names = new ObjectNames(visible);
    return "EXCLUDE USING btree "
        + index.keyTexts(isPretty).stream()
            .map(key -> names.respell(key) + " WITH =")
            .collect(joining(", ", "(", ")"))
        + index
            .predicate()
            .map(predicate -> " WHERE (" + names.respell(predicate.text(isPretty)) + ")")
            .orElse("");
  }

  /**
   * Prints the order of one key, from its bits in {@code pg_index.indoption}. Like PostgreSQL, it
   * omits the defaults: {@code ASC}, and nulls last for an ascending key or first for a descending
   * one.
   */
  private static String order(int option) {
    return switch (option) {
      case Part.Indexed.DESCENDING -> " DESC NULLS LAST";
      case Part.Indexed.NULLS_FIRST -> " NULLS FIRST";
      case Part.Indexed.DESCENDING | Part.Indexed.NULLS_FIRST -> " DESC";
      default -> "";
    };
  }

  private @Nullable String view(FunctionCall call) {
    Visible visible = Visible.of(call);
    long oid =
        call.type(0).is(Types.TEXT)
            ? new ObjectNames(visible).oidOf(Types.REGCLASS.oid(), call.text(0))
            : call.integer(0);
    return visible
        .relation(oid, View.class)
        .or(() ->
            visible
                .relation(oid, Table.class)
                .flatMap(Table::materialization)
                .map(Materialization::query))
        .map(view -> view(visible, view))
        .orElse(null);
  }

  /**
   * A text that defines the same view in this session. It amends the text as it was written, for
   * example with the schemas that the session's search path needs. In a dump, the placement of a
   * materialized view comes first, as a comment.
   */
  private String view(Visible visible, View view) {
    Context context = visible.context();
    Schema schema = visible.schema();
    DumpForm dump = new DumpForm(visible);
    if (!dump.isOn()
        && !schema.dependencies().sourcesOf(view).stream()
            .allMatch(table -> context.authority().canSee(table.spec()))) {
      // Amending the text binds the query. A user who can't see all its tables gets the text as it
      // was written.
      return view(view);
    }
    ObjectNames names = new ObjectNames(visible);
    String text =
        new ViewText(
                view, schema, each -> names.isOnPath(each.schema(), each.name()), dump::showsHome)
            .print(whole.get(), new StoredContext(context, schema, view.searchPath()));
    return schema.asTable(view.object()).map(dump::commentOf).orElse("")
        + " "
        + names.respell(text, view.searchPath())
        + ";";
  }

  /** The query as it was written; PostgreSQL prints it anew. */
  static String view(View view) {
    return " " + view.text() + ";";
  }

  private static String columns(Table table, List<Integer> numbers) {
    return numbers.stream()
        .map(number -> Names.quote(columnName(table, number)))
        .collect(joining(", ", "(", ")"));
  }

  static String columnName(Table table, int number) {
    return table.columns().get(table.position(number)).name();
  }
}
