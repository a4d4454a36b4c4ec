package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.bind.Expressions;
import dev.isochrone.sql.bind.FunctionLookup;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.plan.UserCall;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Programs;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.StoredNames;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.FunctionSignature;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Creates, changes and drops functions and procedures. */
final class UserFunctions {
  private UserFunctions() {}

  /** Returns the command tag. */
  static String run(Editor editor, Definition.OfFunction statement) {
    if (statement instanceof Definition.CreateFunction create) {
      List<SqlObject> created = new ArrayList<>();
      change(editor, edit -> created.add(create(edit, create)));
      if (editor.context().setting("check_function_bodies").equals(Optional.of("on"))) {
        // The step may have been repeated. Its last attempt is the one that was stored.
        editor
            .context()
            .schema()
            .object(created.get(created.size() - 1).spec().name())
            .flatMap(UserFunction::of)
            .ifPresent(editor.context().functions()::validate);
      }
      return "CREATE " + create.function().kind();
    } else if (statement instanceof Definition.AlterFunction alter) {
      change(
          editor,
          edit -> {
            UserFunction old = get(edit, alter.function());
            edit.put(
                old.object(),
                FunctionDeclarations.withOptions(edit, old.definition(), alter.options()));
          });
      return "ALTER " + alter.function().kind();
    } else if (statement instanceof Definition.RenameFunction rename) {
      change(editor, edit -> rename(edit, get(edit, rename.function()), rename.newName()));
      return "ALTER " + rename.function().kind();
    } else if (statement instanceof Definition.DropFunctions drop) {
      change(editor, edit -> drop(edit, drop));
      return "DROP " + drop.functions().get(0).kind();
    }
    Definition.CommentOnFunction comment = (Definition.CommentOnFunction) statement;
    editor.run(edit -> {
      SqlObject object = get(edit, comment.function()).object();
      edit.put(object.spec(), object.definition().withComment(0, comment.text()));
    });
    return "COMMENT";
  }

  /**
   * Runs a step, but refuses if it changes what a function computes that an index uses. The index's
   * entries would no longer be those of its rows.
   *
   * <p>An index can use only immutable functions. The check visits all of them, and not only the
   * one that the step names, because the <b>behavior</b> of a function includes the sources and
   * settings of all functions that it may call.
   */
  private static void change(Editor editor, Consumer<Edit> step) {
    editor.run(edit -> {
      Schema before = edit.schema();
      step.accept(edit);
      for (UserFunction function :
          Iterables.filter(before.functions(), each -> each.definition().isImmutable())) {
        for (Dependency edge : edit.schema().dependencies().on(function.oid())) {
          if (edge.kind() == Dependency.Kind.INDEX
              && !Programs.behavior(before, function.object())
                  .equals(Programs.behavior(edit.schema(), edge.target()))
              && isReal(edit, edge)) {
            throw SqlException.notSupported(
                    "changing what "
                        + function
                        + " computes while an index of "
                        + edge.dependent().name()
                        + " uses it")
                .withHint("Drop the index, and create it again afterwards.");
          }
        }
      }
    });
  }

  /**
   * Whether a dependency on a function is real. Stored texts name functions without their types, so
   * the graph has an edge to every overload. Returns false if a default, check or index calls only
   * other overloads than the edge's target.
   *
   * <p>To find that out, it binds the stored texts in the schema from before the edit. The edge
   * counts as real in all other cases: the target is no function or has no overloads, the dependent
   * is no table, the edge has no such text, or the text can't be bound.
   */
  static boolean isReal(Edit edit, Dependency edge) {
    Schema before = edit.draft().basis();
    SqlObject target = edge.target();
    if (UserFunction.of(target).isEmpty()
        || before.functions(target.schema(), target.name()).size() < 2
        || !(before.relation(edge.dependent().oid()).orElse(null) instanceof Table table)) {
      return true;
    }
    List<String> texts =
        switch (edge.kind()) {
          case DEFAULT ->
              table.definition().column(edge.number()).flatMap(SqlColumn::defaultText).stream()
                  .toList();
          case CHECK, INDEX ->
              table
                  .definition()
                  .part(edge.number())
                  .filter(part -> part instanceof Part.Check || part instanceof Part.Indexed)
                  .map(Part::texts)
                  .orElse(List.of());
          default -> List.of();
        };
    Context stored =
        new StoredContext(
            edit.context(), before, List.of(Schema.PUBLIC), Optional.of(table.object()));
    try {
      return texts.isEmpty()
          || texts.stream()
              .flatMap(text ->
                  Scalars.parts(
                      Expressions.over(
                              edit.library(),
                              stored,
                              table.name(),
                              table.fields(),
                              Parser.expression(text),
                              Types.UNKNOWN,
                              "")
                          .scalar()))
              .anyMatch(
                  part -> part instanceof UserCall call && call.function().oid() == target.oid());
    } catch (SqlException ambiguous) {
      return true;
    }
  }

  static UserFunction get(Edit edit, FunctionSignature signature) {
    return FunctionLookup.get(edit.resolver(), signature);
  }

  private static SqlObject create(Edit edit, Definition.CreateFunction create) {
    FormatChecks.require(edit.store(), FormatFeature.SQL_OBJECTS, "a function");
    String schema = edit.namespaceFor(create.function().name()).name();
    String name = create.function().name().name();
    FunctionDefinition definition = FunctionDeclarations.of(edit, create);
    UserFunction old = overload(edit, schema, name, definition).orElse(null);
    if (old == null) {
      return edit.createWithoutRows(
          edit.storedName(schema, StoredNames.FUNCTION_PREFIX + name), name, definition);
    } else if (!create.orReplace()) {
      throw duplicate(old);
    }
    FunctionDeclarations.checkReplacement(old, definition);
    edit.put(old.object(), definition);
    return old.object();
  }

  private static Optional<UserFunction> overload(
      Edit edit, String schema, String name, FunctionDefinition like) {
    return edit.schema().functions(schema, name).stream()
        .filter(other ->
            other
                .inputTypes()
                .equals(Lists.transform(like.inputs(), FunctionDefinition.Parameter::type)))
        .findAny();
  }

  private static SqlException duplicate(UserFunction other) {
    return SqlState.DUPLICATE_FUNCTION.error(
        "function \"%s\" already exists with same argument types", other.name());
  }

  private static void rename(Edit edit, UserFunction function, String newName) {
    SqlObject object = function.object();
    Optional<UserFunction> other = overload(edit, object.schema(), newName, function.definition());
    if (other.isPresent()) {
      throw duplicate(other.get());
    }
    boolean isOverloaded = edit.schema().functions(object.schema(), object.name()).size() > 1;
    // Stored texts name a function without its types. With overloads, a use of the name may
    // therefore mean another function, and must not simply get the new name. A use in the query of
    // a view prevents the rename in any case.
    for (Dependency edge : edit.schema().dependencies().on(object.oid())) {
      if (isOverloaded || edge.kind() == Dependency.Kind.QUERY) {
        throw SqlException.notSupported(
                "renaming " + function + " while " + edge.dependent().name() + " uses the name")
            .withHint("Drop that use, and create it again afterwards.");
      }
    }
    Renames.rename(edit, object, newName, StoredNames.FUNCTION_PREFIX + newName);
  }

  private static void drop(Edit edit, Definition.DropFunctions drop) {
    List<UserFunction> functions = new ArrayList<>();
    for (FunctionSignature signature : drop.functions()) {
      try {
        functions.add(get(edit, signature));
      } catch (SqlException e) {
        edit.skipIf(
            drop.ifExists()
                && (e.state() == SqlState.UNDEFINED_FUNCTION
                    || e.state() == SqlState.UNDEFINED_OBJECT),
            e);
      }
    }
    new Removal(edit, drop.isCascade()).dropFunctions(functions);
  }
}
