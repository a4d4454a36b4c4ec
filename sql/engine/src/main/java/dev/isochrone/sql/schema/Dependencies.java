package dev.isochrone.sql.schema;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.schema.Dependency.Kind;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.type.Collations;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The graph of what the objects of a schema need: a view needs its tables, a column its type, and
 * so on. Drops, renames, undrops, restores and the {@link Links} of the servers all follow it.
 * Thread-safe; it is computed on demand.
 *
 * <p>Definitions refer to types, parents and owners by id. But they also have <b>texts</b> of SQL,
 * such as defaults, checks and queries, which mention objects by name. So a definition also stores
 * {@linkplain ObjectDefinition#namedIds the id of each name}. Renames change only the texts of live
 * objects. By the id, a dropped table with the default {@code nextval('ids')} still means the same
 * sequence after another one has taken the name.
 *
 * <p>Every object is stored as a table, whose <b>stored name</b> can differ from the name in SQL. A
 * <b>part</b> of a table is an index, a constraint or a trigger. An <b>add-on</b> is a collation or
 * an extension; it can't be renamed, so its id is not stored. A <b>copy</b> is an object that a
 * restore has stored under another name; it has the id of its original.
 */
public final class Dependencies {
  /** The search path of defaults and checks. */
  private static final List<String> PUBLIC = List.of(Schema.PUBLIC);

  private final Schema schema;
  private final Definitions definitions;

  /**
   * A name in one of a definition's texts, such as the sequence in {@code nextval('ids')}.
   *
   * @param number that of the column or part that has the text; otherwise 0
   * @param key distinguishes it from the other names of its definition
   * @param holder the object that has the name now
   */
  record Name(Kind kind, int number, String key, Optional<SqlObject> holder) {}

  Dependencies(Schema schema, Definitions definitions) {
    this.schema = schema;
    this.definitions = definitions;
  }

  /** What depends on the object with this OID, in the order of the kinds. */
  public List<Dependency> on(int oid) {
    Map<Long, SqlObject> candidates = new TreeMap<>();
    definitions.withOid(oid).stream()
        .flatMap(this::possibleUsers)
        .forEach(user -> candidates.put(Definitions.rankOf(user.spec()), user));
    return candidates.values().stream()
        .flatMap(user -> of(user).stream())
        .filter(edge -> edge.target().oid() == oid)
        .sorted(Comparator.comparing(Dependency::kind))
        .toList();
  }

  /**
   * At least the objects that depend on a target: all objects in it if it is a schema, and all
   * objects of its database if it is an add-on. For any other target, these are the objects that
   * refer to its id, or mention its SQL name or its stored name. The owner of each of those is
   * included, because the query of a materialized view is in its hidden table.
   */
  private Stream<SqlObject> possibleUsers(SqlObject target) {
    TableName stored = target.spec().name();
    if (target.definition().body() instanceof ObjectDefinition.Namespace) {
      return definitions.inNamespace(stored.namespace()).stream();
    } else if (target.isAddOn()) {
      return schema.around(stored).objects().stream();
    }
    return Stream.of(
            definitions.using(target.id()),
            definitions.mentioning(target.name()),
            definitions.mentioning(stored.toString()))
        .flatMap(List::stream)
        .flatMap(user ->
            Stream.concat(
                Stream.of(user), user.definition().owner().flatMap(schema::object).stream()));
  }

  /** The unqualified names in an object's texts, and the stored names of what its query reads. */
  static List<String> mentions(SqlObject object) {
    ObjectDefinition.Body body =
        object.definition().body() instanceof ObjectDefinition.Materialized view
            ? view.query()
            : object.definition().body();
    List<String> texts = new ArrayList<>();
    List<String> names = new ArrayList<>();
    if (object.definition().shape().isPresent()) {
      TableDefinition table = object.definition().shape().get();
      table.columns().forEach(column -> column.defaultText().ifPresent(texts::add));
      table.parts().forEach(part -> texts.addAll(part.texts()));
    } else if (body instanceof ObjectDefinition.Query query) {
      texts.add(query.text());
      query.uses().keySet().forEach(used -> names.add(used.toString()));
    } else if (body instanceof FunctionDefinition function) {
      function.parameters().forEach(each -> each.defaultText().ifPresent(texts::add));
    }
    texts.stream()
        .flatMap(Dependencies::objectsIn)
        .forEach(mention -> names.add(mention.name().name()));
    return names;
  }

  /** What an object depends on, without objects that are gone. */
  public List<Dependency> of(SqlObject object) {
    List<Dependency> edges = new ArrayList<>();
    Edges add =
        (kind, number, target) ->
            target.ifPresent(found -> edges.add(new Dependency(object, kind, number, found)));
    Schema own = schema.around(object.spec().name());
    if (!(object.definition().body() instanceof ObjectDefinition.DatabaseState)) {
      add.to(Kind.MEMBER, 0, own.database().object());
    }
    // A schema does not depend on itself.
    add.to(
        Kind.MEMBER,
        0,
        own.namespace(object.schema())
            .flatMap(Schema.Namespace::object)
            .filter(holder -> holder.oid() != object.oid()));
    // The definition of a copy names the owner of its original, which does not own the copy.
    add.to(
        Kind.OWNED,
        0,
        object.definition().owner().filter(any -> !object.isCopy()).flatMap(schema::object));
    for (Name name : namesIn(object)) {
      add.to(name.kind(), name.number(), meaningOf(object, name));
    }
    Optional<Table> table = schema.asTable(object);
    for (SqlColumn column : object.definition().columns()) {
      add.to(
          Kind.COLUMN,
          column.number(),
          column
              .type()
              .collation()
              .flatMap(used -> own.collationObject(used.schema(), used.name())));
      add.to(Kind.COLUMN, column.number(), own.objectWithOid(column.type().catalogOid()));
    }
    for (Part.Trigger trigger : table.map(Table::triggers).orElse(List.of())) {
      add.to(Kind.TRIGGER, trigger.number(), schema.object(trigger.function()));
    }
    for (Reference reference : table.map(schema::referencesFrom).orElse(List.of())) {
      add.to(Kind.FOREIGN_KEY, reference.key().number(), Optional.of(reference.parent().object()));
    }
    if (object.definition().body() instanceof FunctionDefinition function) {
      function
          .types()
          .forEach(type -> add.to(Kind.SIGNATURE, 0, own.objectWithOid(type.catalogOid())));
    }
    return edges;
  }

  private interface Edges {
    void to(Kind kind, int number, Optional<SqlObject> target);
  }

  /** The hidden tables and sequences of a table. */
  public List<SqlObject> ownedBy(SqlObject table) {
    return on(table.oid()).stream()
        .filter(edge -> edge.kind() == Kind.OWNED)
        .map(Dependency::dependent)
        .toList();
  }

  /** The views and materialized views whose texts name the object with this OID. */
  public List<View> viewsOn(int oid) {
    return on(oid).stream()
        .filter(edge -> edge.kind() == Kind.QUERY)
        .flatMap(edge -> queryOf(edge.dependent()).stream())
        .distinct()
        .toList();
  }

  /** The tables that a query reads, also through views. */
  public Set<Table> sourcesOf(View query) {
    return Streams.stream(Traverser.<Relation>forGraph(this::readBy).breadthFirst(query))
        .filter(Table.class::isInstance)
        .map(Table.class::cast)
        .collect(ImmutableSet.toImmutableSet());
  }

  private List<? extends Relation> readBy(Relation relation) {
    if (relation instanceof Table table) {
      return table.partitions();
    }
    return relation instanceof View view
        ? view.widths().keySet().stream().flatMap(oid -> schema.relation(oid).stream()).toList()
        : List.of();
  }

  /**
   * What the servers, which can't read a definition, must know of an object's dependencies. For a
   * table with rows, these are its <b>parents</b>: the tables to which its foreign keys refer, and
   * those that its query reads if it is a materialized view. For a sequence or the entries of an
   * index, it is the owner. Any other object, including a partitioned table, has no rows.
   */
  public Links linksOf(SqlObject object) {
    Optional<TableName> owner =
        object.definition().owner().flatMap(schema::object).map(table -> table.spec().name());
    Optional<Table> table = schema.asTable(object).filter(own -> !own.isPartitioned());
    if (table.isPresent()) {
      // A locality links a table to itself, because its rows in different homes must agree.
      return Links.table(
          Streams.concat(
                  table.filter(own -> own.locality().isPresent()).stream(),
                  schema.referencesFrom(table.get()).stream().map(Reference::parent),
                  queryOf(object).stream().flatMap(query -> sourcesOf(query).stream()))
              .map(parent -> parent.spec().name())
              .toList());
    }
    return object.definition().body() instanceof SequenceDefinition
        ? Links.sequence(owner)
        : owner.map(Links::index).orElse(Links.NO_ROWS);
  }

  /** The object that a mention in a default or check of a table means. */
  public Optional<SqlObject> meaningOf(SqlObject table, Mention mention) {
    return meaningOf(table, name(table, Kind.CHECK, 0, mention, PUBLIC));
  }

  public Optional<SqlObject> meaningOf(View view, Mention mention) {
    return meaningOf(view.object(), name(view.object(), Kind.QUERY, 0, mention, view.searchPath()));
  }

  /** The first schema of a search path that has the object of an unqualified mention. */
  public Optional<String> schemaOf(Mention mention, List<String> path) {
    return path.stream().filter(each -> oidOf(schema, mention, each).isPresent()).findFirst();
  }

  /**
   * The object that a name means: the one with its stored id, or without such an id the one that
   * has the name now.
   */
  Optional<SqlObject> meaningOf(SqlObject object, Name name) {
    Long id = object.definition().namedIds().get(name.key());
    return id == null ? name.holder() : schema.object(id);
  }

  /** The ids of the objects that now have the names in an object's texts. */
  SortedMap<String, Long> idsOfNames(SqlObject object) {
    SortedMap<String, Long> ids = new TreeMap<>();
    for (Name name : namesIn(object)) {
      name.holder()
          .filter(holder -> holder.id() != 0 && !holder.isCopy())
          .filter(holder -> !holder.isAddOn())
          .ifPresent(holder -> ids.put(name.key(), holder.id()));
    }
    return ids;
  }

  List<Name> namesIn(SqlObject object) {
    List<Name> names = new ArrayList<>();
    if (object.definition().shape().isPresent()) {
      TableDefinition table = object.definition().shape().get();
      for (SqlColumn column : table.columns()) {
        column
            .defaultText()
            .ifPresent(
                text -> names.addAll(namesIn(object, text, Kind.DEFAULT, column.number(), PUBLIC)));
      }
      for (Part part : table.parts()) {
        Kind kind =
            part instanceof Part.Indexed
                ? Kind.INDEX
                : part instanceof Part.Trigger ? Kind.TRIGGER : Kind.CHECK;
        part.texts()
            .forEach(text -> names.addAll(namesIn(object, text, kind, part.number(), PUBLIC)));
      }
    }
    if (object.definition().body() instanceof FunctionDefinition function) {
      function.parameters().stream()
          .flatMap(each -> each.defaultText().stream())
          .forEach(text -> names.addAll(namesIn(object, text, Kind.SIGNATURE, 0, PUBLIC)));
    }
    queryOf(object)
        .ifPresent(query -> {
          names.addAll(namesIn(object, query.text(), Kind.QUERY, 0, query.searchPath()));
          for (TableName used : query.definition().uses().keySet()) {
            names.add(new Name(Kind.QUERY, 0, "FROM " + used, schema.object(used)));
          }
        });
    return names;
  }

  private List<Name> namesIn(
      SqlObject user, String text, Kind kind, int number, List<String> path) {
    return objectsIn(text)
        .flatMap(mention ->
            mention.kind() == Mention.Kind.FUNCTION
                ? functionNames(user, kind, number, mention, path)
                : Stream.of(name(user, kind, number, mention, path)))
        .toList();
  }

  /**
   * The names for one call of a function. A call counts for all overloads of its name. If none
   * exists any more, the names with stored ids are returned, without objects. A view's definition
   * already lists the exact user-defined functions that it calls, so for a view this returns only a
   * function of an extension.
   *
   * <p>The key of each name has the call and the stored name of one overload. For an index, it ends
   * with a hash of the function's sources. An undrop or restore learns from that hash whether the
   * function has changed, so that the saved entries may be wrong.
   */
  private Stream<Name> functionNames(
      SqlObject user, Kind kind, int number, Mention call, List<String> path) {
    if (kind == Kind.QUERY) {
      return Stream.of(name(user, kind, number, call, path))
          .filter(name -> name.holder().filter(SqlObject::isAddOn).isPresent());
    }
    String prefix = call.kind() + " " + call.name() + " ";
    List<Name> present =
        call.name().schema().map(List::of).orElse(path).stream()
            .flatMap(candidate -> overloads(schema.around(user.spec().name()), call, candidate))
            .map(function ->
                new Name(
                    kind,
                    number,
                    prefix
                        + function.spec().name()
                        + (kind == Kind.INDEX
                            ? "#" + Programs.hashOfSources(schema, function)
                            : ""),
                    Optional.of(function)))
            .toList();
    return present.isEmpty()
        ? user.definition().namedIds().keySet().stream()
            .filter(key -> key.startsWith(prefix))
            .map(key -> new Name(kind, number, key, Optional.empty()))
        : present.stream();
  }

  /**
   * The objects in one schema that a call may mean: users' functions, and the extension that has a
   * function of that name. A built-in function hides the users' functions, unless the call names
   * their schema.
   */
  private static Stream<SqlObject> overloads(Schema schema, Mention call, String inSchema) {
    QualifiedName name = call.name();
    return Stream.concat(
        schema.functions(inSchema, name.name()).stream()
            .filter(any -> name.schema().isPresent() || !Routines.isBuiltIn(name.name()))
            .map(UserFunction::object),
        schema.extensionWith(inSchema, name).stream());
  }

  private static Stream<Mention> objectsIn(String text) {
    return Mention.in(text).stream().filter(mention -> mention.kind() != Mention.Kind.COLUMN);
  }

  private Name name(SqlObject user, Kind kind, int number, Mention mention, List<String> path) {
    QualifiedName name = mention.name();
    Optional<SqlObject> holder =
        name.schema().map(List::of).orElse(path).stream()
            .flatMap(
                candidate -> oidOf(schema.around(user.spec().name()), mention, candidate).stream())
            .findFirst()
            .flatMap(schema.around(user.spec().name())::objectWithOid);
    return new Name(kind, number, mention.kind() + " " + name, holder);
  }

  /**
   * The OID of the user's object that a mention means in one schema. A built-in type or collation
   * hides a user's one of the same name, unless the mention names the schema.
   */
  private static Optional<Integer> oidOf(Schema schema, Mention mention, String inSchema) {
    String name = mention.name().name();
    return switch (mention.kind()) {
      case TYPE, REGTYPE ->
          schema
              .type(inSchema, name)
              .filter(any -> mention.name().schema().isPresent() || !Types.isBuiltIn(name))
              .map(Type::catalogOid);
      case RELATION ->
          schema
              .relation(inSchema, name)
              .filter(found -> !(found instanceof Index))
              .map(Relation::oid);
      case FUNCTION -> overloads(schema, mention, inSchema).map(SqlObject::oid).findFirst();
      case COLUMN -> Optional.empty();
      case COLLATION ->
          schema
              .collationObject(inSchema, name)
              .filter(any -> mention.name().schema().isPresent() || !Collations.isBuiltIn(name))
              .map(SqlObject::oid);
    };
  }

  /** The query of a view or materialized view. */
  public Optional<View> queryOf(SqlObject object) {
    return schema.relation(object.oid()).orElse(null) instanceof View view
        ? Optional.of(view)
        : schema.asTable(object).flatMap(Table::materialization).map(Materialization::query);
  }
}
