package dev.isochrone.sql.bind;

import com.google.common.collect.Sets;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Store;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps values that a statement derives from rows inside the residency domains of their tables.
 * Values could leave by being written to another table, or as the keys of a lookup in another
 * table. A table is <b>resident</b> if it has a residency.
 */
public final class Residency {
  private static final Set<String> ROW_FUNCTIONS =
      Set.of("isochrone_conflicts", "isochrone_siblings");

  private Residency() {}

  /** Refuses to write to a table that is stored where a table that was read must not be. */
  public static void requireKept(Collection<Table> reads, Table target) {
    for (Table source : reads) {
      if (!isWithin(target, source)) {
        throw SqlState.INSUFFICIENT_PRIVILEGE
            .error(
                "rows of \"%s\" must not be written to \"%s\", which is stored outside their residency domain",
                source.name(), target.name())
            .withHint("Give both tables the same residency.");
      }
    }
  }

  /**
   * Refuses a function's read of a table if the read's conditions could take values of these
   * sources out of their domain. The sources are the resident tables whose values may be in the
   * variables of the running functions. The read is safe if the table is within that domain, is
   * read locally, or has only homes that are also homes of the source or this node's region.
   */
  public static void requireNear(Collection<Table> sources, Table read, Store store) {
    for (Table source : sources) {
      if (!isWithin(read, source)
          && !read.isGlobal()
          && !(read.spec().isMultiMaster() && store.hasCopy(read.spec()))
          && !Temporary.has(read.spec())
          && !Sets.union(store.homes(source.spec(), Optional.empty()), Set.of(store.region()))
              .containsAll(store.homes(read.spec(), Optional.empty()))) {
        throw SqlState.INSUFFICIENT_PRIVILEGE
            .error(
                "a function could send values of \"%s\" to the home of \"%s\", outside their residency domain",
                source.name(), read.name())
            .withHint("Join the tables in one statement, or give them the same home.");
      }
    }
  }

  public static boolean isResident(Table table) {
    return !domains(table).isEmpty();
  }

  /**
   * Records the table whose rows a function such as {@code isochrone_conflicts} returns as read. If
   * its argument is no constant, all tables count.
   */
  static void addReads(Binding binding, Scalar.Call call) {
    if (ROW_FUNCTIONS.contains(call.routine().name())) {
      Scalar named = call.operands().get(0);
      binding.resolver().context().schema().tables().stream()
          .filter(table ->
              !(named instanceof Scalar.Constant oid)
                  || Long.valueOf(table.oid()).equals(oid.value()))
          .forEach(binding.reads()::add);
    }
  }

  /**
   * The OIDs of those tables of a statement that are stored outside the domain of another table
   * that it reads. The planner must not send them values from the others, as the keys of a lookup
   * would be.
   */
  static Set<Integer> distant(List<Table> reads) {
    List<Table> resident = reads.stream().filter(table -> !domains(table).isEmpty()).toList();
    return reads.stream()
        .filter(table -> !resident.stream().allMatch(source -> isWithin(table, source)))
        .map(Table::oid)
        .collect(Collectors.toSet());
  }

  /** Whether a table is stored only where the rows of a source may be. */
  private static boolean isWithin(Table table, Table source) {
    return domains(source).isEmpty()
        || (!domains(table).isEmpty() && domains(source).containsAll(domains(table)));
  }

  private static Set<DomainName> domains(Table table) {
    return table.spec().placement().domains();
  }
}
