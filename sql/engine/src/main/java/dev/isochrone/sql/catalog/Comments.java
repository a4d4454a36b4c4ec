package dev.isochrone.sql.catalog;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.schema.AddOn;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The texts of {@code COMMENT ON}: {@code pg_description} and the functions that read it. */
final class Comments {
  /**
   * One comment. {@code catalog} is the system table that lists the object; {@code column} is 0 for
   * a comment on the whole object.
   */
  private record Comment(String catalog, int oid, int column, String text) {}

  private final List<Comment> all = new ArrayList<>();

  private final DumpForm dump;

  private Comments(Visible visible) {
    this.dump = new DumpForm(visible);
  }

  static void rows(Visible visible, Rows rows) {
    Comments comments = new Comments(visible);
    visible.relations(Relation.class).forEach(comments::add);
    comments.addTypesAndSchemas(visible.schema());
    for (Comment comment : comments.all) {
      rows.add()
          .set("objoid", comment.oid())
          .set("classoid", Declaration.named(comment.catalog()).oid())
          .set("objsubid", comment.column())
          .set("description", comment.text());
    }
  }

  /**
   * Returns the comment on an object or column, or null. Without the name of a catalog table,
   * objects of all kinds match.
   */
  static @Nullable String find(Visible visible, Optional<String> catalog, long oid, long column) {
    Comments comments = new Comments(visible);
    visible.relation(oid, Relation.class).ifPresent(comments::add);
    visible.tableOfPart(oid).ifPresent(comments::add);
    comments.addTypesAndSchemas(visible.schema());
    return comments.all.stream()
        .filter(comment -> comment.oid() == oid && comment.column() == column)
        .filter(comment -> catalog.map(comment.catalog()::equals).orElse(true))
        .map(Comment::text)
        .findFirst()
        .orElse(null);
  }

  private void add(Relation relation) {
    int oid = relation.oid();
    if (!(relation instanceof Index index && index.isConstraint())) {
      add("pg_class", oid, 0, dump.descriptionOf(relation));
    }
    if (relation instanceof View view) {
      add("pg_type", oid, 0, view.object().comment(ObjectDefinition.ROW_TYPE_SUBJECT));
      view.columns().forEach(each -> add("pg_class", oid, each.number(), view.comment(each)));
    } else if (relation instanceof Table table) {
      add("pg_type", oid, 0, table.object().comment(ObjectDefinition.ROW_TYPE_SUBJECT));
      table.columns().forEach(each -> add("pg_class", oid, each.number(), table.comment(each)));
      PartRows.keys(table).forEach(key -> add("pg_constraint", key.oid(), 0, key.comment()));
      for (Part part : table.parts(Part.class)) {
        if (part instanceof Part.Policy) {
          add("pg_policy", table.oid(part), 0, table.comment(part));
        } else if (part instanceof Part.Trigger) {
          add("pg_trigger", table.oid(part), 0, table.comment(part));
        } else if (!(part instanceof Part.Indexed)) {
          add("pg_constraint", table.oid(part), 0, table.comment(part));
        }
      }
    }
  }

  private void addTypesAndSchemas(Schema schema) {
    for (Schema.UserType each : schema.userTypes()) {
      int oid = each.object().oid();
      // A comment's subject is 0 for the type, an attribute's number, or the negated number of a
      // check. A check's OID is that of its type plus its number.
      each.object()
          .definition()
          .comments()
          .forEach((subject, text) ->
              all.add(
                  subject < 0
                      ? new Comment("pg_constraint", oid - subject, 0, text)
                      : new Comment(subject == 0 ? "pg_type" : "pg_class", oid, subject, text)));
    }
    add("pg_extension", AddOnRows.PLPGSQL_OID, 0, Optional.of(Extension.PLPGSQL.comment()));
    for (SqlObject each :
        Iterables.concat(schema.addOns(Extension.class), schema.addOns(AddOn.OfCollation.class))) {
      add(AddOnRows.catalogOf(each), each.oid(), 0, each.comment(0));
    }
    schema.functions().forEach(each -> add("pg_proc", each.oid(), 0, each.object().comment(0)));
    for (Schema.Namespace each : schema.namespaces()) {
      add(
          "pg_namespace",
          each.oid(),
          0,
          each.object()
              .flatMap(object -> object.comment(0))
              .or(() ->
                  Optional.of("standard public schema")
                      .filter(any -> each.name().equals(Schema.PUBLIC))));
    }
  }

  private void add(String catalog, int oid, int column, Optional<String> text) {
    text.ifPresent(present -> all.add(new Comment(catalog, oid, column, present)));
  }
}
