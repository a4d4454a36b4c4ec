package dev.isochrone.sql.catalog;

import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rows of {@code pg_depend}, by which pg_dump orders objects, and the rules of views in {@code
 * pg_rewrite}. The kinds of dependency are PostgreSQL's: {@code n} is normal, {@code a} automatic,
 * {@code i} internal, and {@code e} marks a member of an extension.
 */
record DependencyRows(Visible visible, Rows rows) {
  /** An object by the catalog table that lists it, with the number of a column or 0. */
  private record Address(String catalog, long oid, int column) {
    Address(String catalog, long oid) {
      this(catalog, oid, 0);
    }
  }

  private static final String CLASS = "pg_class";
  private static final String CONSTRAINT = "pg_constraint";

  static void rules(Visible visible, Rows rows) {
    for (RelationEntry entry : visible.entries()) {
      if (entry.kind() == 'v' || entry.kind() == 'm') {
        rows.add()
            .set("oid", ruleOf(entry.oid()).oid())
            .set("rulename", "_RETURN")
            .set("ev_class", entry.oid())
            .set("ev_type", '1')
            .set("ev_enabled", 'O')
            .set("is_instead", true);
      }
    }
  }

  private static Address ruleOf(int view) {
    return new Address("pg_rewrite", RelationRows.memberOid(view, 0));
  }

  static void dependencies(Visible visible, Rows rows) {
    DependencyRows all = new DependencyRows(visible, rows);
    for (SqlObject object : all.candidates()) {
      all.addressOf(object).ifPresent(address -> all.addObject(object, address));
      visible.relation(object.oid(), Table.class).ifPresent(all::addParts);
      visible.relation(object.oid(), Sequence.class).ifPresent(all::addOwner);
    }
  }

  /**
   * Returns the objects whose dependencies are listed. If the query looks up the OIDs of relations,
   * these are only those relations and their dependents. Otherwise they are all objects.
   */
  private List<SqlObject> candidates() {
    Schema schema = visible.schema();
    if (visible
        .keys()
        .filter(oids ->
            oids.stream().allMatch(oid -> visible.relation((Long) oid, Relation.class).isPresent()))
        .isEmpty()) {
      return schema.objects();
    }
    return visible.objects().stream()
        .flatMap(object ->
            Stream.concat(
                Stream.of(object),
                schema.dependencies().on(object.oid()).stream().map(Dependency::dependent)))
        .distinct()
        .toList();
  }

  /**
   * Empty for hidden tables, schemas and databases, and for objects that the session may not see.
   */
  private Optional<Address> addressOf(SqlObject object) {
    int oid = object.oid();
    if (object.isAddOn()) {
      return Optional.of(new Address(AddOnRows.catalogOf(object), oid));
    } else if (visible.schema().relation(oid).isPresent()) {
      return visible.relation(oid, Relation.class).map(any -> new Address(CLASS, oid));
    }
    return UserFunction.of(object)
        .map(any -> new Address("pg_proc", oid))
        .or(() -> visible.type(oid).map(any -> new Address("pg_type", oid)));
  }

  /**
   * Lists what an object depends on: its schema, and the targets of its edges in the graph of
   * dependencies. It also ties a view's rule to the view, and an extension's types to the
   * extension. Edges of foreign keys are left to {@code addParts}, and that from a sequence to its
   * column to {@code addOwner}. The other {@code OWNED} edges belong to hidden tables, which the
   * catalog does not show.
   */
  private void addObject(SqlObject object, Address own) {
    Dependencies graph = visible.schema().dependencies();
    add(own, new Address("pg_namespace", visible.namespace(object.schema())), 'n');
    graph.queryOf(object).ifPresent(view -> add(ruleOf(view.oid()), own, 'i'));
    if (object.definition().body() instanceof Extension extension) {
      for (Type type : extension.types()) {
        add(new Address("pg_type", type.oid()), own, 'e');
        add(new Address("pg_type", type.arrayOid()), own, 'e');
      }
    }
    for (Dependency edge : graph.of(object)) {
      if (edge.kind() != Dependency.Kind.OWNED && edge.kind() != Dependency.Kind.FOREIGN_KEY) {
        addressOf(edge.target())
            .ifPresent(target -> addColumns(dependent(edge, own), target, columnsRead(edge), 'n'));
      }
    }
  }

  /** The columns of the edge's target that a view reads; empty if the dependent is no view. */
  private List<Integer> columnsRead(Dependency edge) {
    return visible
        .schema()
        .dependencies()
        .queryOf(edge.dependent())
        .map(view -> view.definition().uses().get(edge.target().spec().name()))
        .map(ObjectDefinition.Use::columns)
        .orElse(List.of());
  }

  /**
   * Returns the part of a relation that has the dependency, such as a column, default or trigger. A
   * part's OID is that of its table plus its number. Other objects depend as a whole.
   */
  private static Address dependent(Dependency edge, Address own) {
    int oid = edge.dependent().oid();
    if (!own.catalog().equals(CLASS)) {
      return own;
    }
    return switch (edge.kind()) {
      case QUERY -> ruleOf(oid);
      case COLUMN -> new Address(CLASS, oid, edge.number());
      case DEFAULT -> new Address("pg_attrdef", RelationRows.memberOid(oid, edge.number()));
      case TRIGGER -> new Address("pg_trigger", oid + edge.number());
      // The graph has the same kind of edge for a policy of row security as for a check.
      case CHECK ->
          new Address(
              edge.dependent().definition().policies().stream()
                      .anyMatch(policy -> policy.number() == edge.number())
                  ? "pg_policy"
                  : CONSTRAINT,
              oid + edge.number());
      case INDEX -> new Address(CLASS, oid + edge.number());
      default -> own;
    };
  }

  private void addParts(Table table) {
    Address own = new Address(CLASS, table.oid());
    for (Index index : table.allIndexes()) {
      Address address = new Address(index.isConstraint() ? CONSTRAINT : CLASS, index.oid());
      addColumns(address, own, index.definition().columns(), 'a');
      if (index.isConstraint()) {
        add(new Address(CLASS, index.oid()), address, 'i');
      }
    }
    table
        .triggers()
        .forEach(trigger -> add(new Address("pg_trigger", table.oid(trigger)), own, 'a'));
    for (Part.Check check : table.parts(Part.Check.class)) {
      addColumns(new Address(CONSTRAINT, table.oid(check)), own, check.columns(), 'a');
    }
    for (SqlColumn column : table.columns()) {
      if (RelationRows.defaultOf(column).isPresent()) {
        add(
            new Address("pg_attrdef", RelationRows.memberOid(table.oid(), column.number())),
            new Address(CLASS, table.oid(), column.number()),
            'a');
      }
    }
    for (Reference reference : visible.schema().referencesFrom(table)) {
      Address key = addressOf(reference);
      addColumns(key, own, reference.key().columns(), 'a');
      addColumns(
          key, new Address(CLASS, reference.parent().oid()), reference.key().parentColumns(), 'n');
      add(key, new Address(CLASS, reference.parentIndex().oid()), 'n');
      if (reference.givesHome()) {
        // pg_dump orders a restore by these rows. A parent must inherit its own homes before it has
        // children that inherit from it. So this key depends on the key that gives the parent its
        // homes.
        Reference.ofHomes(visible.schema(), reference.parent())
            .ifPresent(upper -> add(key, addressOf(upper), 'n'));
      }
    }
  }

  private static Address addressOf(Reference reference) {
    return new Address(CONSTRAINT, reference.child().oid(reference.key()));
  }

  private void addOwner(Sequence sequence) {
    visible
        .owner(sequence)
        .ifPresent(table ->
            add(
                new Address(CLASS, sequence.oid()),
                new Address(
                    CLASS, table.oid(), sequence.definition().owner().orElseThrow().column()),
                RelationRows.isIdentity(visible, sequence) ? 'i' : 'a'));
  }

  private void addColumns(Address dependent, Address target, List<Integer> columns, char kind) {
    for (int column : columns.isEmpty() ? List.of(0) : columns) {
      add(dependent, new Address(target.catalog(), target.oid(), column), kind);
    }
  }

  private void add(Address dependent, Address target, char kind) {
    rows.add()
        .set("classid", Declaration.named(dependent.catalog()).oid())
        .set("objid", dependent.oid())
        .set("objsubid", dependent.column())
        .set("refclassid", Declaration.named(target.catalog()).oid())
        .set("refobjid", target.oid())
        .set("refobjsubid", target.column())
        .set("deptype", kind);
  }
}
