package dev.isochrone.sql.ddl;

import com.google.common.collect.Streams;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.type.Collation;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code ALTER DATABASE ... LOCALE}. It switches only between locales that sort bytewise and differ
 * in their rules for upper and lower case, so no stored order changes. It refuses if stored rows
 * may depend on those rules, as with an index on {@code lower(name)}.
 */
final class LocaleChange {
  /**
   * Matches at least the functions and operators that depend on the rules for upper and lower case.
   */
  private static final Pattern CASES =
      Pattern.compile(
          "(?i)\\b(lower|upper|initcap|substring|regexp_\\w+|ilike|similar)\\b|~\\*|(?<!~)~(?!~)");

  private LocaleChange() {}

  static void run(Edit edit, String name, Collation wanted) {
    SqlObject database = Owners.holderOf(edit, Guarded.ofDatabase(edit.schema(), name));
    Schema schema = edit.schema().around(database.spec().name());
    edit.put(database.spec(), database.definition().withCollation(wanted));
    for (SqlObject object : schema.objects()) {
      ObjectDefinition definition = object.definition();
      Collation old =
          definition.hasDefaultCollation() ? definition.defaultCollation() : schema.collation();
      // The id 0 means that the object has no stored definition.
      if (object.id() == 0 || old.equals(wanted)) {
        continue;
      } else if (!old.isBytewise() || !wanted.isBytewise()) {
        throw SqlException.notSupported("changing the order of a database")
            .withHint("Restore a dump into a new database.");
      }
      storedResults(schema, object).forEach(text -> checkWithoutCases(edit, schema, object, text));
      if (definition.body() instanceof TableDefinition) {
        edit.put(object.spec(), definition.withCollation(wanted));
      }
    }
  }

  /** The texts whose results are stored, or were checked for stored rows. */
  private static Stream<String> storedResults(Schema schema, SqlObject object) {
    TableDefinition shape = object.definition().shape().orElse(TableDefinition.EMPTY);
    return Streams.concat(
        shape.parts().stream()
            .filter(part -> part instanceof Part.Check || part instanceof Part.Indexed)
            .flatMap(part -> part.texts().stream()),
        shape.columns().stream()
            .filter(SqlColumn::isGenerated)
            .flatMap(column -> column.defaultText().stream()),
        schema.asTable(object).flatMap(Table::materialization).stream()
            .filter(view -> view.definition().continuousIn().isPresent())
            .map(view -> view.query().text()));
  }

  private static void checkWithoutCases(Edit edit, Schema schema, SqlObject object, String text) {
    List<String> called =
        Mention.in(text).stream()
            .filter(each -> each.kind() == Mention.Kind.FUNCTION)
            .map(each -> each.name().name())
            .toList();
    if (CASES.matcher(text).find()
        || schema.functions().stream().anyMatch(own -> called.contains(own.name()))) {
      throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST
          .error(
              "stored rows may depend on cases in %s",
              edit.authority().canSee(object.spec())
                  ? object.name() + ": " + text
                  : "an object that you may not see")
          .withHint(
              "Drop that check, index, generated column or continuous view, and create it again afterwards.");
    }
  }
}
