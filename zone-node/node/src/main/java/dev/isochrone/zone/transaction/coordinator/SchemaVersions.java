package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Routes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The table definitions on which a transaction depends. SQL enforces constraints and writes index
 * entries on the coordinator, by the definition that it knew then. So the commit must fail if a
 * definition has changed since in a way that concerns the transaction, for example by a new index
 * on a table that it writes. Not thread-safe.
 */
final class SchemaVersions {
  static final Refusal CHANGED =
      Refusals.conflict("the definition of a table has changed during the transaction");

  /**
   * The earliest definitions of a table by which the transaction has written and read; null if it
   * has not. The two tests get that definition and the present one, and say whether the change is
   * harmless.
   */
  private static final class Use {
    @Nullable TableSpec written;
    @Nullable TableSpec read;
    BiPredicate<TableSpec, TableSpec> keepsWrites = TableSpec::isDefinedLike;
    BiPredicate<TableSpec, TableSpec> keepsReads = TableSpec::isDefinedLike;

    boolean allows(TableSpec now) {
      return (written == null || hasVersionOf(written, now) || keepsWrites.test(written, now))
          && (read == null || hasVersionOf(read, now) || keepsReads.test(read, now));
    }
  }

  private final Map<Integer, Use> byTable = new LinkedHashMap<>();

  /** Adds a written table, in whose definition only the comments may change. */
  void add(TableSpec table) {
    Use use = byTable.computeIfAbsent(table.id(), id -> new Use());
    use.written = earlier(use.written, table);
  }

  /**
   * Adds a written table that may change as far as the test of its former and present version
   * allows.
   */
  void add(TableSpec table, BiPredicate<TableSpec, TableSpec> keepsWrites) {
    add(table);
    Objects.requireNonNull(byTable.get(table.id())).keepsWrites = keepsWrites;
  }

  /**
   * Adds a table that was read, and that may change as far as the test of its former and present
   * version allows.
   */
  void addRead(TableSpec table, BiPredicate<TableSpec, TableSpec> keepsReads) {
    Use use = byTable.computeIfAbsent(table.id(), id -> new Use());
    use.read = earlier(use.read, table);
    use.keepsReads = keepsReads;
  }

  private static TableSpec earlier(@Nullable TableSpec known, TableSpec table) {
    return known == null || table.versions().schema() < known.versions().schema() ? table : known;
  }

  private static boolean hasVersionOf(TableSpec one, TableSpec other) {
    return one.versions().schema() == other.versions().schema();
  }

  Set<Integer> tableIds() {
    return byTable.keySet();
  }

  int count() {
    return byTable.size();
  }

  /**
   * Keeps the first {@code count} tables that were added, and forgets the others, after a rollback
   * of the writes that added them.
   */
  void keepFirst(int count) {
    byTable.keySet().stream().skip(count).toList().forEach(byTable::remove);
  }

  /**
   * Refuses the commit if a definition has changed too much. Tables without a definition from SQL
   * pass, because they only gain columns, which earlier writes need not know.
   */
  void check(Routes routes) throws RefusedException {
    for (Map.Entry<Integer, Use> used : byTable.entrySet()) {
      TableSpec table = routes.table(used.getKey());
      if (table.attributes().hasDefinition() && !used.getValue().allows(table)) {
        throw CHANGED.asException();
      }
    }
  }
}
