package dev.isochrone.zone.sql;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableName;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.session.Engine;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether the definitions of tables allow a relocation of rows to another residency domain.
 * A node does this, because the controllers can't read definitions.
 *
 * <p>It concerns the <b>divided</b> tables: those with residency by home, in which each row belongs
 * to the domain of its home. No transaction spans two domains, so a row must leave together with
 * its parents and children.
 */
public final class DomainExits {
  private DomainExits() {}

  /** Checks a table, and all tables that foreign keys connect with it. */
  public static Optional<Refusal> check(NodeStores stores, Engine engine, TableName name) {
    Schema schema = engine.schemaOf(stores.tables()).around(name);
    Iterable<Table> connected =
        Traverser.<Table>forGraph(table ->
                keysOf(schema, table).flatMap(key -> Stream.of(key.child(), key.parent())).toList())
            .breadthFirst(schema.table(name).filter(DomainExits::isDivided).stream().toList());
    return Streams.stream(connected)
        .flatMap(table -> findObstacle(schema, table).stream())
        .findFirst()
        .map(why -> Refusal.of(RefusalCode.NOT_SUPPORTED, why));
  }

  private static Optional<String> findObstacle(Schema schema, Table table) {
    if (table.locality().isPresent()) {
      return Optional.of(
          "the homes of %s keep values unique for each other, so none can leave its domain; insert the rows in the other domain, and erase them in this one"
              .formatted(table.spec().label()));
    }
    return keysOf(schema, table)
        .filter(key -> !hasHomeColumns(key))
        .findFirst()
        .map(key ->
            "the foreign key %s lacks the home columns, so rows could leave their domain without their parents or children; drop it, and add it again afterwards"
                .formatted(key.key().name()));
  }

  private static Stream<Reference> keysOf(Schema schema, Table table) {
    return Stream.concat(schema.referencesFrom(table).stream(), schema.referencesTo(table).stream())
        .filter(key -> isDivided(key.child()) && isDivided(key.parent()));
  }

  private static boolean isDivided(Table table) {
    return table.spec().placement().isResidentByHome();
  }

  /**
   * Whether a foreign key gives children the home of their parent: it has all columns that decide
   * the home, at the same positions on both sides, and the homes are not chosen by a hash.
   */
  private static boolean hasHomeColumns(Reference key) {
    List<Integer> ofChild = findHomeColumns(key.child(), key.childColumns());
    return !ofChild.contains(-1)
        && ofChild.equals(findHomeColumns(key.parent(), key.parentColumns()))
        && !(key.child().spec().placement().rule() instanceof HomeRule.ByHash);
  }

  /** For each column that decides the home, its place among these columns; -1 if it is missing. */
  private static List<Integer> findHomeColumns(Table table, List<Integer> positions) {
    List<String> fields = Lists.transform(positions, at -> table.columns().get(at).field());
    return Lists.transform(
        table.spec().placement().rule().columns(), home -> fields.indexOf(home.name()));
  }
}
