package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Acl;
import dev.isochrone.sql.schema.AddOn;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.schema.TypeDefinition;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.Definition.Kind;
import dev.isochrone.sql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Drops objects, columns and constraints. It refuses if others depend on them, or with {@code
 * CASCADE} drops those too.
 *
 * <p>It follows the edges of {@link Dependencies}, and drops only as much of a dependent as needs
 * the object. For example, dropping a type drops a table's column of that type, but not the table.
 * A parameter {@code cause} describes the object that is depended on, for messages.
 */
final class Removal {
  private final Edit edit;
  private final boolean isCascade;

  /** The dependencies as they were before this removal. */
  private final Dependencies graph;

  /** The OIDs of the objects that the statement names, or is dropping already. */
  private final Set<Integer> doomed = new HashSet<>();

  /** What the statement drops, for messages. */
  private String subject = "";

  Removal(Edit edit, boolean isCascade) {
    this.edit = edit;
    this.isCascade = isCascade;
    this.graph = edit.schema().dependencies();
  }

  static void drop(Edit edit, Definition.Drop drop) {
    Removal removal = new Removal(edit, drop.isCascade());
    if (AddOns.has(drop.kind())) {
      for (QualifiedName name : drop.names()) {
        removal.subject = Edit.word(drop.kind()) + " " + name;
        AddOns.find(edit, drop.kind(), name, drop.ifExists())
            .ifPresent(object -> removal.dropObject(object.oid(), removal.subject));
      }
    } else if (drop.kind() == Kind.SCHEMA) {
      drop.names().forEach(name -> removal.dropSchema(name.name(), drop.ifExists()));
    } else if (drop.kind().isType()) {
      removal.dropTypes(drop);
    } else {
      List<Relation> relations =
          drop.names().stream().flatMap(name -> removal.find(drop, name).stream()).toList();
      relations.forEach(relation -> removal.doomed.add(relation.oid()));
      for (Relation relation : relations) {
        removal.subject = describe(relation);
        removal.dropRelation(relation.oid());
      }
    }
  }

  private Optional<Relation> find(Definition.Drop drop, QualifiedName name) {
    if (name.schema().isPresent() && !edit.schema().hasSchema(name.schema().get())) {
      edit.skipIf(
          drop.ifExists(),
          SqlState.INVALID_SCHEMA_NAME.error("schema \"%s\" does not exist", name.schema().get()));
      return Optional.empty();
    } else if (edit.resolver().find(name).isEmpty()) {
      SqlState state =
          drop.kind() == Kind.INDEX ? SqlState.UNDEFINED_OBJECT : SqlState.UNDEFINED_TABLE;
      edit.skipIf(
          drop.ifExists(),
          state.error("%s \"%s\" does not exist", Edit.word(drop.kind()), name.name()));
      return Optional.empty();
    }
    return Optional.of(edit.relation(drop.kind(), name));
  }

  /** Drops objects of any kind but databases. */
  void dropAll(List<SqlObject> objects) {
    objects.forEach(object -> doomed.add(object.oid()));
    for (SqlObject object : Lists.reverse(objects)) { // Schemas come last.
      subject = Guarded.of(object).describe();
      if (object.definition().body() instanceof ObjectDefinition.Namespace) {
        dropSchema(object.name(), /* ifExists= */ true);
      } else {
        dropObject(object.oid(), subject);
      }
    }
  }

  private static String describe(Relation relation) {
    return Edit.word(Edit.kindOf(relation))
        + " "
        + SqlObject.textOf(relation.schema(), relation.name());
  }

  /**
   * Reports that a dependent is dropped although the statement does not name it. Throws without
   * {@code CASCADE}.
   */
  private void cascade(String dependent, String cause) {
    if (!isCascade) {
      throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST
          .error("cannot drop %s because other objects depend on it", subject)
          .withDetail(dependent + " depends on " + cause)
          .withHint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    edit.notice("drop cascades to " + dependent);
  }

  private void dropDependent(Relation dependent, String cause) {
    if (doomed.add(dependent.oid())) {
      cascade(describe(edit.schema().relation(dependent.oid()).orElse(dependent)), cause);
      dropRelation(dependent.oid());
    }
  }

  void dropRelation(int oid) {
    Relation relation = edit.schema().relation(oid).orElse(null);
    if (relation instanceof Index index) {
      if (index.isConstraint()) {
        throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST.error(
            "cannot drop index %s because constraint %s on table %s requires it",
            index.name(), index.name(), index.table().name());
      }
      dropReferencesTo(index.table(), index.definition());
      remove(edit, edit.current(index.table()), index.definition());
    } else if (relation != null) {
      dropObject(oid, describe(relation));
    }
  }

  /**
   * Drops an object, after all that depends on it. Each dependent is treated by the kind of its
   * edge:
   *
   * <ul>
   *   <li>A function that has the object in its signature is dropped.
   *   <li>A hidden table, which belongs to the object and is no relation of SQL, is dropped without
   *       a notice, and needs no {@code CASCADE}.
   *   <li>A type loses its check, or is dropped.
   *   <li>Any other relation loses as much as needs the object.
   * </ul>
   *
   * <p>The last two cases skip a dependent that is dropped anyway. An extension also takes with it
   * the indexes that need it.
   */
  private void dropObject(int oid, String cause) {
    doomed.add(oid);
    if (edit.schema().relation(oid).orElse(null) instanceof Table table) {
      dropPartitions(table);
    }
    // The graph has an edge to every overload of a named function; isReal leaves out those that are
    // not called.
    for (Dependency edge :
        Iterables.filter(graph.on(oid), each -> UserFunctions.isReal(edit, each))) {
      if (edge.kind() == Dependency.Kind.SIGNATURE) {
        dropFunction(UserFunction.of(edge.dependent()).orElseThrow(), cause);
      } else if (edge.kind() == Dependency.Kind.OWNED
          && edit.schema().relation(edge.dependent().oid()).isEmpty()) {
        edit.draft().drop(edge.dependent().spec());
      } else if (edge.dependent().definition().isType()
          && !doomed.contains(edge.dependent().oid())) {
        dropUseInType(edge, cause);
      } else if (!doomed.contains(edge.dependent().oid())) {
        edit.schema()
            .relation(edge.dependent().oid())
            .ifPresent(user -> dropUse(user, edge, cause));
      }
    }
    SqlObject object = edit.schema().objectWithOid(oid).orElseThrow();
    if (object.definition().body() instanceof Extension extension) {
      edit.schema().tables().stream()
          .filter(table -> !doomed.contains(table.oid()))
          .flatMap(table -> table.allIndexes().stream())
          .filter(index -> IndexShapes.needs(index, extension))
          .toList()
          .forEach(index -> dropDependent(index, cause));
    }
    TableSpec dropped = object.spec();
    keepUnseenRows(dropped);
    edit.draft().drop(dropped);
    // The directory links a materialized view to its former sources as long as they exist. Storing
    // its definition again removes the link to this object.
    for (TableSpec linked : new SqlTables(edit.schema().stored().all()).linkedTo(dropped.name())) {
      edit.schema()
          .table(linked.name())
          .filter(table -> !doomed.contains(table.oid()))
          .ifPresent(table -> edit.put(table.object(), table.definition()));
    }
  }

  /**
   * Drops the partitions of a partitioned table, which keeps their list for an undrop. A partition
   * that is dropped alone is removed from its parent's list.
   */
  private void dropPartitions(Table table) {
    table.partitions().forEach(partition -> doomed.add(partition.oid()));
    table.partitions().forEach(partition -> dropRelation(partition.oid()));
    if (table.partitionParent().filter(parent -> !doomed.contains(parent.oid())).isPresent()) {
      Attachments.release(edit, table);
    }
  }

  /**
   * Makes the commit fail if the table has rows in other residency domains, when the session has
   * chosen to see only one domain. Such a session may have saved only that domain's values before
   * it drops them. The drop is noted like a scan of the table, and the commit then requires that
   * the other domains have no rows of it.
   */
  private void keepUnseenRows(TableSpec table) {
    if (Border.divides(table) && !edit.context().setting(Border.SETTING).orElse("").isEmpty()) {
      edit.context().workspace().domainLog().onScan(table);
    }
  }

  /** Drops as much of a relation as needs the edge's target, unless that is gone already. */
  private void dropUse(Relation user, Dependency edge, String cause) {
    if (edge.kind() == Dependency.Kind.OWNED) {
      dropRelation(user.oid());
    } else if (edge.kind() == Dependency.Kind.INDEX) {
      // The OID of an index is that of its table plus the index's number in the table.
      edit.schema()
          .relation(user.oid() + edge.number())
          .ifPresent(index -> dropDependent(index, cause));
    } else if (!(user instanceof Table table) || table.materialization().isPresent()) {
      dropDependent(user, cause);
    } else if (edge.kind() == Dependency.Kind.COLUMN) {
      table
          .definition()
          .column(edge.number())
          .ifPresent(column -> {
            cascade("column " + column.name() + " of " + describe(table), cause);
            dropColumn(table, column.name());
          });
    } else if (edge.kind() == Dependency.Kind.DEFAULT) {
      table
          .definition()
          .column(edge.number())
          .filter(column -> column.defaultText().isPresent())
          .ifPresent(column -> dropDefault(table, column, cause));
    } else {
      table.definition().part(edge.number()).ifPresent(part -> dropPart(table, part, cause));
    }
  }

  /**
   * Drops a trigger, policy or constraint by cascade. The table remembers the last foreign key and
   * restrictive policy of each name as severed, so that an undrop can add them again.
   */
  private void dropPart(Table table, Part part, String cause) {
    cascade(
        (part instanceof Part.Trigger
                ? "trigger "
                : part instanceof Part.Policy ? "policy " : "constraint ")
            + part.name()
            + " on "
            + describe(table),
        cause);
    if (part instanceof Part.ForeignKey
        || (part instanceof Part.Policy policy
            && !policy.isPermissive()
            && edit.store().isOn(FormatFeature.WIDER_RIGHTS))) {
      ObjectDefinition definition = table.object().definition();
      List<Part> severed = new ArrayList<>(definition.severed());
      severed.removeIf(
          earlier -> earlier.getClass() == part.getClass() && earlier.name().equals(part.name()));
      severed.add(part);
      edit.put(table.spec(), definition.withSevered(severed));
    }
    remove(edit, edit.current(table), part);
  }

  private void dropReference(Reference reference, String cause) {
    cascade("constraint " + reference.key().name() + " on " + describe(reference.child()), cause);
    remove(edit, edit.current(reference.child()), reference.key());
  }

  private void dropReferencesTo(Table table, Part index) {
    for (Reference reference : edit.schema().referencesTo(edit.current(table))) {
      if (reference.parentIndex().definition().equals(index)) {
        dropReference(reference, "index " + index.name());
      }
    }
  }

  private void dropDefault(Table table, SqlColumn column, String cause) {
    String where = "column " + column.name() + " of " + describe(table);
    if (column.isGenerated()) {
      cascade(where, cause);
      dropColumn(table, column.name());
      return;
    } else if (column.isIdentity()) {
      throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST.error(
          "cannot drop %s because %s requires it", cause, where);
    }
    cascade("default value for " + where, cause);
    edit.change(table, each -> each.with(column.withDefault(Optional.empty())));
  }

  /**
   * Drops a constraint and what depends on it. If it is the stored key, only the dependents go: the
   * caller removes that key, which needs a rewrite.
   */
  void dropConstraint(Table table, Part part) {
    subject = "constraint " + part.name() + " on " + describe(table);
    dropReferencesTo(table, part);
    if (part.equals(table.primary().definition())) {
      Views.groupedByKey(edit, table).forEach(view -> dropDependent(view, subject));
    } else {
      remove(edit, edit.current(table), part);
    }
  }

  /**
   * Removes a part on which nothing depends. A foreign key <b>ties</b> the homes if it guarantees
   * that each row is in the home of its parent. It must be valid, and the only way from the {@code
   * home_of} column to a parent. So removing a second key of that column can make the remaining key
   * seem to tie the homes, and {@code untie} corrects that.
   */
  static void remove(Edit edit, Table table, Part part) {
    boolean wasTied = Reference.ofHomes(edit.schema(), table).isPresent();
    if (part instanceof Part.Indexed) {
      table.allIndexes().stream()
          .filter(index -> index.definition().equals(part) && index.hasEntries())
          .forEach(index -> edit.draft().drop(index.entries().spec()));
    }
    edit.put(
        table.spec(),
        table
            .object()
            .definition()
            .withoutRemarks(-part.number())
            .with(table.definition().without(part)));
    if (!wasTied && part instanceof Part.ForeignKey) {
      untie(edit, edit.current(table));
    }
  }

  /**
   * Marks the foreign key that now gives the rows their homes as not valid. If the {@code home_of}
   * column had two keys, the rows may still be in the homes of the dropped key's parents.
   * Validating the remaining key moves them.
   */
  private static void untie(Edit edit, Table table) {
    for (Reference reference : edit.schema().referencesFrom(table)) {
      Part.ForeignKey key = reference.key();
      if (reference.tiesHomes(edit.schema())) {
        edit.change(table, each -> each.with(key.with(key.name(), /* isValid= */ false)));
        edit.notice(
            "\"%s\" now gives the rows their homes; run VALIDATE CONSTRAINT to move them"
                .formatted(key.name()));
      }
    }
  }

  /**
   * Drops what needs a column: views, generated columns, triggers, and the foreign keys that refer
   * to it. Refuses a column that the table can't do without.
   */
  void dropDependents(Table table, String name) {
    SqlColumn column = Columns.get(table, name);
    String cause = "column " + name + " of " + describe(table);
    subject = subject.isEmpty() ? cause : subject;
    PartitionRules.checkNoKey(table, name, "drop");
    // The table needs a column that has no field of its own, and so holds the whole document; the
    // `home_of` column; a column of the home rule; and the column of the ttl.
    if (column.field().isEmpty()
        || table.locality().filter(own -> own.parentColumn() == column.number()).isPresent()
        || table.spec().placement().rule().columns().stream()
            .anyMatch(home -> home.name().equals(column.field()))
        || table.spec().attributes().ttl().column().equals(Optional.of(column.field()))) {
      throw SqlException.notSupported(
          "dropping a column that decides the home or expiry of rows, or holds their documents");
    }
    Views.using(edit, table, column).forEach(view -> dropDependent(view, cause));
    GeneratedColumns.using(edit.current(table).definition(), column)
        .forEach(user -> dropDefault(edit.current(table), user, cause));
    edit.current(table).triggers().stream()
        .filter(trigger -> trigger.columns().contains(column.number()))
        .forEach(trigger -> dropPart(table, trigger, cause));
    for (Reference reference : edit.schema().referencesTo(edit.current(table))) {
      if (reference.key().parentColumns().contains(column.number())) {
        dropReference(reference, cause);
      }
    }
  }

  /**
   * Drops a column with its indexes, constraints and sequences, and remembers it for an undrop. No
   * row is written. The stored field stays declared, so that no later column gets the field's name.
   */
  void dropColumn(Table before, String name) {
    if (!name.equals(Locality.HIDDEN_COLUMN)) {
      keepUnseenRows(before.spec());
    }
    dropDependents(before, name);
    SqlColumn column = Columns.get(before, name);
    if (before.primary().definition().columns().contains(column.number())) {
      throw SqlException.notSupported("dropping a column of a primary key by CASCADE")
          .withHint("Drop the primary key first.");
    }
    List<String> lostParts = new ArrayList<>();
    for (Part part : edit.current(before).definition().parts()) {
      if (part.columns().contains(column.number())) {
        if (part instanceof Part.Policy) {
          cascade("policy " + part.name() + " on " + describe(before), "column " + name);
        }
        lostParts.add(part.name());
        remove(edit, edit.current(before), part);
      }
    }
    Table table = edit.current(before);
    // A view stores how many leading columns of the table it sees. Lower that number if the dropped
    // column is among them.
    Views.narrow(edit, table, table.position(column.number()));
    edit.put(
        table.spec(),
        table
            .object()
            .definition()
            .withoutRemarks(column.number())
            .with(table.object().protection().withColumn(column.number(), Acl.EMPTY))
            .withDroppedColumns(
                ColumnUndrop.remember(edit.editor().context(), table, column, lostParts))
            .with(table.definition().without(column)));
    for (Sequence sequence : edit.schema().sequencesOf(table)) {
      if (sequence.definition().owner().orElseThrow().column() == column.number()) {
        dropRelation(sequence.oid());
      }
    }
  }

  private void dropTypes(Definition.Drop drop) {
    List<SqlObject> types = new ArrayList<>();
    for (QualifiedName name : drop.names()) {
      if (UserTypes.find(edit, name).isEmpty()) {
        edit.skipIf(drop.ifExists(), UserTypes.undefined(name));
      } else {
        types.add(UserTypes.get(edit, drop.kind(), name).object());
      }
    }
    types.forEach(type -> doomed.add(type.oid()));
    for (SqlObject type : types) {
      subject = "type " + SqlObject.textOf(type.schema(), type.name());
      dropType(type);
    }
  }

  void dropFunctions(List<UserFunction> functions) {
    for (UserFunction function :
        functions.stream().filter(each -> doomed.add(each.oid())).toList()) {
      subject = function.toString();
      dropObject(function.oid(), subject);
    }
  }

  private void dropFunction(UserFunction dependent, String cause) {
    if (doomed.add(dependent.oid())) {
      cascade(dependent.toString(), cause);
      dropObject(dependent.oid(), dependent.toString());
    }
  }

  private void dropType(SqlObject type) {
    if (edit.schema().objectWithOid(type.oid()).isPresent()) {
      dropObject(type.oid(), "type " + type.name());
    }
  }

  /** Drops a check of a domain, or else the domain. */
  private void dropUseInType(Dependency edge, String cause) {
    SqlObject user = edit.schema().objectWithOid(edge.dependent().oid()).orElseThrow();
    TypeDefinition type = (TypeDefinition) user.definition().body();
    if (edge.kind() == Dependency.Kind.CHECK) {
      type.shape()
          .part(edge.number())
          .ifPresent(check -> {
            cascade("constraint " + check.name(), cause);
            edit.put(user.spec(), Domains.without(user, check));
          });
      return;
    }
    cascade("type " + user.name(), cause);
    if (!type.isDomain()) {
      throw SqlException.notSupported("dropping an attribute of a composite type")
          .withHint("Drop the type " + user.name() + " first.");
    }
    dropType(user);
  }

  /** The schema {@code public} loses its objects, but stays. */
  private void dropSchema(String name, boolean ifExists) {
    Schema schema = edit.schema();
    // The session's temporary schema can't be dropped, and is reported as missing.
    if (!schema.hasSchema(name) || Temporary.namespaceIn(schema).equals(schema.namespace(name))) {
      edit.skipIf(
          ifExists, SqlState.INVALID_SCHEMA_NAME.error("schema \"%s\" does not exist", name));
      return;
    }
    subject = "schema " + name;
    List<Relation> relations =
        schema.relations().stream()
            .filter(each -> each.schema().equals(name) && !(each instanceof Index))
            .toList();
    for (Relation relation : relations) {
      cascade(describe(relation), subject);
      doomed.add(relation.oid());
    }
    List<SqlObject> types =
        schema.userTypes().stream()
            .map(Schema.UserType::object)
            .filter(type -> type.schema().equals(name))
            .toList();
    for (SqlObject type : types) {
      cascade("type " + type.name(), subject);
      doomed.add(type.oid());
    }
    relations.forEach(relation -> dropRelation(relation.oid()));
    types.forEach(this::dropType);
    schema.functions().stream()
        .filter(function -> function.object().schema().equals(name))
        .forEach(function -> dropFunction(function, subject));
    for (SqlObject object : edit.schema().objectsIn(schema.namespace(name).orElseThrow())) {
      if (object.definition().body() instanceof AddOn addOn) {
        String described =
            (addOn instanceof Extension ? "extension " : "collation ") + object.name();
        cascade(described, subject);
        dropObject(object.oid(), described);
      }
    }
    schema
        .namespace(name)
        .flatMap(Schema.Namespace::object)
        .ifPresent(object -> edit.draft().drop(object.spec()));
  }
}
