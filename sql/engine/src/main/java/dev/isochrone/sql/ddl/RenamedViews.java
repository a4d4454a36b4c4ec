package dev.isochrone.sql.ddl;

import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.bind.ViewRename;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.schema.Dependencies;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.syntax.QueryText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Amends the stored texts of the views that use what an edit has renamed. A view is stored as the
 * text of its query, so a rename would otherwise break it.
 *
 * <p>The objects that these methods take are as they were before the edit. {@code
 * edit.draft().basis()} is the schema from before the edit, in which the old texts are resolved,
 * and {@code edit.schema()} the one after it.
 */
final class RenamedViews {
  private RenamedViews() {}

  /**
   * Amends views for objects that have new names or schemas.
   *
   * @param schemas gives the new name of each schema in a view's search path
   */
  static void followObjects(Edit edit, List<SqlObject> renamed, UnaryOperator<String> schemas) {
    Dependencies graph = edit.draft().basis().dependencies();
    Map<TableName, SqlObject> now = new HashMap<>();
    renamed.forEach(
        old -> now.put(old.spec().name(), edit.schema().objectWithOid(old.oid()).orElseThrow()));
    Function<TableName, Optional<SqlObject>> find = name -> Optional.ofNullable(now.get(name));
    List<View> views =
        renamed.stream().flatMap(old -> graph.viewsOn(old.oid()).stream()).distinct().toList();
    for (View view : views) {
      QueryText text =
          amend(
              edit,
              view,
              used -> find.apply(used.spec().name()).map(RenamedViews::qualified),
              Optional.empty());
      for (Mention mention : Mention.in(view.text())) {
        boolean isString =
            mention.kind() == Mention.Kind.RELATION || mention.kind() == Mention.Kind.REGTYPE;
        graph
            .meaningOf(view, mention)
            .flatMap(old -> find.apply(old.spec().name()))
            .map(RenamedViews::qualified)
            .ifPresent(
                name -> text.replace(mention.name().at(), isString ? Names.literal(name) : name));
      }
      Views.store(
          edit,
          view,
          view.definition()
              .withText(text.toString(), view.searchPath().stream().map(schemas).toList())
              .renaming(name -> find.apply(name).map(object -> object.spec().name()).orElse(name)));
    }
    checkIntact(edit, views);
  }

  static void followColumn(Edit edit, ViewRename.Column column) {
    List<View> views = edit.draft().basis().dependencies().viewsOn(column.relation());
    for (View view : views) {
      String text = amend(edit, view, any -> Optional.empty(), Optional.of(column)).toString();
      if (!text.equals(view.text())) {
        Views.store(edit, view, view.definition().withText(text, view.searchPath()));
      }
    }
    checkIntact(edit, views);
  }

  /** Refuses the edit if the query of a view could be bound before it, but can't now. */
  static void checkIntact(Edit edit, List<View> views) {
    Schema after = edit.schema();
    for (View old : views) {
      View view =
          after.objectWithOid(old.oid()).flatMap(after.dependencies()::queryOf).orElseThrow();
      if (!Views.isIntact(edit, after, view) && Views.isIntact(edit, edit.draft().basis(), old)) {
        throw ViewRename.refusal(view);
      }
    }
  }

  private static QueryText amend(
      Edit edit,
      View view,
      Function<Relation, Optional<String>> relations,
      Optional<ViewRename.Column> column) {
    QueryText text = new QueryText(view.text());
    new ViewRename(view, text, relations, column)
        .amend(
            edit.library(),
            new StoredContext(edit.context(), edit.draft().basis(), view.searchPath()));
    return text;
  }

  private static String qualified(SqlObject object) {
    return Names.quote(object.schema()) + "." + Names.quote(object.name());
  }
}
