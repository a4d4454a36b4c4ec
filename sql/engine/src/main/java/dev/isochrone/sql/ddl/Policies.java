package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.graph.Traverser;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.bind.RowSecurity;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Protection.Flag;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.AccessStatement.CommentOnPolicy;
import dev.isochrone.sql.syntax.AccessStatement.DefinePolicy;
import dev.isochrone.sql.syntax.AccessStatement.DropPolicy;
import dev.isochrone.sql.syntax.AccessStatement.OfPolicy;
import dev.isochrone.sql.syntax.AccessStatement.PolicyChange;
import dev.isochrone.sql.syntax.AccessStatement.RenamePolicy;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.Privilege;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the statements about policies of row security, and keeps other DDL from changing what a
 * policy means. A policy is a numbered part of its table's definition, and stores its expressions
 * as text, which is bound again for each use.
 *
 * <p>An {@code Edit} is the DDL statement's change of the schema. Its {@code draft().basis()} is
 * the schema before the change, and {@code draft().results()} are the objects that it has created
 * or changed.
 */
final class Policies {
  private Policies() {}

  static void run(Edit edit, OfPolicy statement) {
    PolicyChange change = statement.change();
    boolean maySkip = change instanceof DropPolicy drop && drop.ifExists();
    SqlException missing =
        SqlState.UNDEFINED_OBJECT.error(
            "policy \"%s\" for table \"%s\" does not exist",
            statement.name(), statement.table().name());
    if (maySkip && edit.resolver().find(statement.table()).isEmpty()) {
      edit.skipIf(maySkip, missing);
      return;
    }
    Table table = edit.table(statement.table());
    edit.authority().current().requireOwner(Guarded.of(table.object()));
    Part.Policy old = find(table, statement.name()).orElse(null);
    if (change instanceof DefinePolicy create && create.isNew()) {
      checkFree(table, statement.name());
      define(
          edit,
          table,
          new Part.Policy(
              table.definition().freePartNumber(),
              statement.name(),
              List.of(),
              create.command(),
              create.isPermissive(),
              List.of(Acl.PUBLIC),
              Optional.empty(),
              Optional.empty(),
              List.of()),
          create);
    } else if (old == null) {
      edit.skipIf(maySkip, missing);
    } else if (change instanceof DefinePolicy alter) {
      define(edit, table, old, alter);
    } else if (change instanceof RenamePolicy rename) {
      checkFree(table, rename.newName());
      edit.change(table, each -> each.with(old.with(rename.newName(), /* isValid= */ true)));
    } else if (change instanceof CommentOnPolicy comment) {
      // Comments are stored by number, and a part of a table uses its negated number.
      edit.put(
          table.spec(), table.object().definition().withComment(-old.number(), comment.text()));
    } else {
      Removal.remove(edit, table, old);
    }
  }

  private static Optional<Part.Policy> find(Table table, String name) {
    return table.parts(Part.Policy.class).stream()
        .filter(policy -> policy.name().equals(name))
        .findAny();
  }

  private static void checkFree(Table table, String name) {
    if (find(table, name).isPresent()) {
      throw SqlState.DUPLICATE_OBJECT.error(
          "policy \"%s\" for table \"%s\" already exists", name, table.name());
    }
  }

  /**
   * Stores a policy with the clauses that the statement names, and keeps the other clauses of
   * {@code old}. For {@code CREATE POLICY}, {@code old} is a policy without expressions.
   */
  private static void define(Edit edit, Table table, Part.Policy old, DefinePolicy statement) {
    // A policy for all commands takes both clauses, as one for UPDATE does.
    Privilege command = old.command().orElse(Privilege.UPDATE);
    if (command == Privilege.INSERT && statement.using().isPresent()) {
      throw SqlState.SYNTAX_ERROR.error("only WITH CHECK expression allowed for INSERT");
    } else if ((command == Privilege.SELECT || command == Privilege.DELETE)
        && statement.check().isPresent()) {
      throw SqlState.SYNTAX_ERROR.error("WITH CHECK cannot be applied to SELECT or DELETE");
    }
    Optional<String> using =
        statement.using().map(source -> textOf(edit, table, source)).or(old::using);
    Optional<String> check =
        statement.check().map(source -> textOf(edit, table, source)).or(old::check);
    RowSecurity.Uses uses = usesOf(edit, edit.schema(), table, using, check);
    // A policy is "verbatim" if its bound expressions can't be printed, as with a subquery. It is
    // stored as written, and its `sources` list its table and the relations that it reads. Any
    // other policy lists nothing.
    List<String> sources =
        Stream.concat(Stream.of(table), uses.relations().values().stream())
            .filter(any -> uses.isVerbatim())
            .map(used -> StoredTexts.regclass(used.schema(), used.name()))
            .distinct()
            .toList();
    List<String> roles =
        statement.roles().isEmpty()
            ? old.roles()
            : edit.authority().resolveGrantees(statement.roles());
    edit.change(
        table,
        each ->
            each.with(
                new Part.Policy(
                    old.number(),
                    old.name(),
                    List.copyOf(uses.columns().getOrDefault(table.oid(), Set.of())),
                    old.command(),
                    old.isPermissive(),
                    roles,
                    using,
                    check,
                    sources)));
  }

  /**
   * Returns the text to store for a policy's expression, which means the same with any search path.
   * That is usually the printed form of the bound expression. If that can't be printed, it is the
   * text as written, with a schema inserted before each unqualified name of an object.
   */
  private static String textOf(Edit edit, Table table, Definition.Source source) {
    if (!RowSecurity.usesOf(edit.library(), edit.context(), table, List.of(source.expr()))
        .isVerbatim()) {
      return StoredTexts.ofCheck(edit, table, source.expr()).text(/* isPretty= */ false);
    }
    NavigableMap<Integer, String> schemas = new TreeMap<>();
    RowSecurity.usesOf(
            edit.library(), edit.context(), table, List.of(Parser.expression(source.text())))
        .relations()
        .forEach((name, relation) -> {
          if (name.schema().isEmpty()) {
            schemas.put(name.at(), relation.schema());
          }
        });
    for (Mention mention : Mention.in(source.text())) {
      // For a name within a string, the schema goes after the opening quote.
      int at = mention.name().at() + (source.text().charAt(mention.name().at()) == '\'' ? 1 : 0);
      // Only a name without a schema gets one: that of the object which the name means now. If it
      // means no object, but a "yielding" built-in function, it gets pg_catalog. Such a function
      // yields to a user's function of the same name, which could be created later.
      edit.schema()
          .dependencies()
          .schemaOf(mention, edit.context().searchPath())
          .or(() ->
              Optional.of("pg_catalog")
                  .filter(any ->
                      mention.kind() == Mention.Kind.FUNCTION
                          && Routines.isYielding(mention.name().name())))
          .filter(any -> mention.name().schema().isEmpty())
          .ifPresent(schema -> schemas.put(at, schema));
    }
    StringBuilder text = new StringBuilder(source.text());
    // Insert from the end, so that the earlier positions stay valid.
    schemas.descendingMap().forEach((at, schema) -> text.insert(at, Names.quote(schema) + "."));
    return text.toString();
  }

  private static RowSecurity.Uses usesOf(
      Edit edit, Schema schema, Table table, Optional<String> using, Optional<String> check) {
    return RowSecurity.usesOf(
        edit.library(),
        new StoredContext(
            edit.context(), schema.around(table.spec().name()), List.of(Schema.PUBLIC)),
        table,
        Stream.concat(using.stream(), check.stream()).map(Parser::expression).toList());
  }

  /**
   * Runs {@code ENABLE} or {@code DISABLE ROW LEVEL SECURITY}; with {@code isForOwner}, {@code
   * FORCE} or {@code NO FORCE}.
   */
  static void enable(Edit edit, Table table, Alteration.SetRowSecurity set) {
    Guarded object = Guarded.of(table.object());
    edit.authority().current().requireOwner(object);
    Owners.put(
        edit,
        object,
        object.protection().with(set.isForOwner() ? Flag.FORCED : Flag.ROW_SECURITY, set.isOn()));
  }

  /**
   * Completes an undrop. {@code DROP ... CASCADE} of an object also removes the policies that use
   * it, and the table's definition keeps the restrictive ones in its list {@code severed}. This
   * method adds those policies again whose objects the edit has brought back, and returns a note on
   * each.
   */
  static List<String> bringBack(Edit edit) {
    Set<String> returned =
        edit.draft().results().stream()
            .filter(object -> edit.draft().basis().objectWithOid(object.oid()).isEmpty())
            .map(SqlObject::name)
            .collect(Collectors.toSet());
    List<String> notes = new ArrayList<>();
    for (Table table : edit.schema().tables()) {
      for (Part.Policy policy :
          Iterables.filter(table.object().definition().severed(), Part.Policy.class)) {
        // Try a policy if its name is still free, and its text names an object that is back.
        if (find(table, policy.name()).isEmpty()
            && policy.texts().stream()
                .flatMap(text -> Mention.in(text).stream())
                .anyMatch(used -> returned.contains(used.name().name()))) {
          notes.add(bringBack(edit, edit.current(table), policy));
        }
      }
    }
    return notes;
  }

  /**
   * Adds a dropped policy to its table again, and returns a note for the user. The policy stays
   * dropped if the user does not own the table, or if its expressions can't be bound.
   */
  private static String bringBack(Edit edit, Table table, Part.Policy policy) {
    String subject = "the restrictive policy %s of %s".formatted(policy.name(), table.name());
    try {
      edit.authority().current().requireOwner(Guarded.of(table.object()));
      var unusedCheck = usesOf(edit, edit.schema(), table, policy.using(), policy.check());
    } catch (SqlException e) {
      return "%s stays dropped, so others may see more rows than before: %s"
          .formatted(subject, e.getMessage());
    }
    ObjectDefinition definition = table.object().definition();
    edit.put(
        table.spec(),
        definition.withSevered(
            definition.severed().stream().filter(other -> !other.equals(policy)).toList()));
    edit.change(edit.current(table), each -> each.with(policy.withNumber(each.freePartNumber())));
    return subject + " is back";
  }

  /**
   * Checks that an edit leaves row security intact, and passes its flag on to materialized views.
   * Call it after each edit.
   */
  static void follow(Edit edit) {
    Schema before = edit.draft().basis();
    for (SqlObject object : edit.draft().results()) {
      if (object.spec().isMultiMaster() && object.protection().has(Flag.ROW_SECURITY)) {
        throw SqlException.notSupported("row security on a multi-master table")
            .withDetail("A write could replace a hidden row that has not reached its region.");
      }
      markCopies(edit, object);
      UserFunction.of(object).ifPresent(function -> checkOverload(edit, function));
      if (before
          .objectWithOid(object.oid())
          .filter(old ->
              !old.spec().name().equals(object.spec().name())
                  || !old.definition().columns().equals(object.definition().columns()))
          .isPresent()) {
        // The object has another name or other columns, so check its policies and those that use
        // it.
        Stream.concat(
                Stream.of(object),
                before.dependencies().on(object.oid()).stream().map(Dependency::dependent))
            .flatMap(user -> before.asTable(user).stream())
            .distinct()
            .forEach(table ->
                table.parts(Part.Policy.class).forEach(policy -> checkIntact(edit, table, policy)));
      }
    }
  }

  /**
   * Checks a function that the edit has created or changed. If it is new under its name, it could
   * take over the calls that policies make to other functions of that name. So the user must own
   * each table that has policies and depends on one of those functions.
   */
  private static void checkOverload(Edit edit, UserFunction function) {
    Schema before = edit.draft().basis();
    List<UserFunction> others =
        before
            .around(function.object().spec().name())
            .functions(function.object().schema(), function.name());
    if (others.stream().noneMatch(other -> other.oid() == function.oid())) {
      others.stream()
          .flatMap(other -> before.dependencies().on(other.oid()).stream())
          .map(Dependency::dependent)
          .filter(table -> !table.definition().policies().isEmpty())
          .forEach(table -> edit.authority().current().requireOwner(Guarded.of(table)));
    }
  }

  /**
   * Sets the flag of row security on the materialized views that read a table with row security.
   * Such a view has copies of hidden rows, and the flag keeps a grant of the cluster on the view
   * from showing them.
   *
   * <p>There is work if the changed object has the flag itself, or is a view that reads a table
   * with the flag. The method then visits the object and all views above it, also through other
   * views. The user may have no grant on those views, so {@code vouchFor} makes the store accept
   * their change.
   */
  private static void markCopies(Edit edit, SqlObject object) {
    Dependencies graph = edit.schema().dependencies();
    if (!object.protection().has(Flag.ROW_SECURITY)
        && graph.queryOf(object).map(graph::sourcesOf).orElse(Set.of()).stream()
            .noneMatch(source -> source.object().protection().has(Flag.ROW_SECURITY))) {
      return;
    }
    for (int oid :
        Traverser.<Integer>forGraph(each -> Lists.transform(graph.viewsOn(each), View::oid))
            .breadthFirst(object.oid())) {
      if (edit.schema().relation(oid).orElse(null) instanceof Table view
          && view.materialization().isPresent()) {
        if (view.materialization().get().isContinuous()) {
          throw SqlException.notSupported(
              "row security on the source of continuous view " + view.name());
        }
        edit.store().access().vouchFor(view.spec());
        Owners.put(
            edit,
            Guarded.of(view.object()),
            view.object().protection().with(Flag.ROW_SECURITY, true));
      }
    }
  }

  /**
   * Refuses an edit after which a policy fails, or its names mean other columns. It binds the
   * policy in the schemas before and after the edit, and requires that each column which it used
   * before is still used. A policy that the edit has dropped, alone or with its table, needs no
   * check.
   */
  private static void checkIntact(Edit edit, Table before, Part.Policy old) {
    if (!(edit.schema().relation(before.oid()).orElse(null) instanceof Table table)
        || !(table.definition().part(old.number()).orElse(null) instanceof Part.Policy policy)) {
      return;
    }
    try {
      Map<Integer, Set<Integer>> now =
          usesOf(edit, edit.schema(), table, policy.using(), policy.check()).columns();
      if (usesOf(edit, edit.draft().basis(), before, old.using(), old.check())
          .columns()
          .entrySet()
          .stream()
          .allMatch(
              used -> now.getOrDefault(used.getKey(), Set.of()).containsAll(used.getValue()))) {
        return;
      }
    } catch (SqlException e) {
      // The policy can't be bound, and is refused below, unless the statement was cancelled.
      edit.context().checkCancelled();
    }
    throw SqlException.notSupported(
            "changing what policy %s on table %s uses".formatted(old.name(), before.name()))
        .withHint(
            "In one transaction, drop the policy, make the change, and create the policy again.");
  }
}
