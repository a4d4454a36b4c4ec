package dev.isochrone.sql.advice;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.advice.TableFacts.ForeignKey;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The input of the advice on localities, which proposes where the rows of each table should live:
 * the tables, and how often which statements use them. A statement is known by its
 * <b>footprint</b>, which says how it finds and writes rows. Tables are named by their OIDs.
 * Immutable.
 */
public final class Workload {
  /**
   * A table with at most this many writes, and at most 1 % of all calls, counts as <b>seeded</b>:
   * it was filled once, and the application only reads it.
   */
  public static final int SEED_WRITES_MAX = 10;

  /**
   * Some calls of a statement. Its footprint names only tables of the workload.
   *
   * @param isEmpty whether these calls find no row
   */
  public record Calls(Footprint footprint, boolean isEmpty, long count) {
    public Calls withCount(long other) {
      return new Calls(footprint, isEmpty, other);
    }
  }

  private final Map<Integer, TableFacts> tables;
  private final List<Calls> statements;
  private final int tenants;
  private final ListMultimap<Integer, ForeignKey> incoming;
  private final Map<Integer, Long> reads = new HashMap<>();
  private final Map<Integer, Long> writes = new HashMap<>();
  private final Map<Integer, Long> inserts = new HashMap<>();
  private final Map<ForeignKey, Long> checks = new HashMap<>();

  /**
   * Counts the uses of each table.
   *
   * @param tenants the OID of the table that the user has named as that of the tenants; 0 for none
   */
  public Workload(List<TableFacts> tables, List<Calls> statements, int tenants) {
    this.tables = Maps.uniqueIndex(tables, TableFacts::oid);
    this.statements = statements;
    this.tenants = tenants;
    incoming =
        Multimaps.index(
            tables.stream().flatMap(each -> each.keys().stream()).toList(), ForeignKey::parent);
    for (Calls calls : statements) {
      calls
          .footprint()
          .reads()
          .forEach(read -> reads.merge(read.table(), calls.count(), Long::sum));
      calls.footprint().writes().forEach(write -> count(write, calls.count()));
    }
  }

  private void count(Footprint.Write write, long calls) {
    writes.merge(write.table(), calls, Long::sum);
    if (write.verb() == Footprint.Verb.INSERT) {
      inserts.merge(write.table(), calls, Long::sum);
    }
    for (ForeignKey key : table(write.table()).keys()) {
      if (!Collections.disjoint(key.columns(), write.columns())) {
        checks.merge(key, calls, Long::sum);
        reads.merge(key.parent(), calls, Long::sum);
      }
    }
  }

  /**
   * This workload without the statements that only write seeded tables (see {@code
   * SEED_WRITES_MAX}), so that the advice treats those tables as never written.
   */
  Workload withoutSeeds() {
    long limit = Math.min(SEED_WRITES_MAX, calls() / 100);
    return new Workload(
        List.copyOf(tables()),
        statements.stream()
            .filter(each ->
                each.footprint().writes().isEmpty()
                    || each.footprint().writes().stream()
                        .anyMatch(write -> writes(write.table()) > limit))
            .toList(),
        tenants);
  }

  Collection<TableFacts> tables() {
    return tables.values();
  }

  public TableFacts table(int oid) {
    return Objects.requireNonNull(tables.get(oid));
  }

  List<Calls> statements() {
    return statements;
  }

  long calls() {
    return statements.stream().mapToLong(Calls::count).sum();
  }

  int tenants() {
    return tenants;
  }

  List<ForeignKey> keysTo(int table) {
    return incoming.get(table);
  }

  /** The check of a foreign key counts as a read of the parent. */
  public long reads(int table) {
    return reads.getOrDefault(table, 0L);
  }

  public long writes(int table) {
    return writes.getOrDefault(table, 0L);
  }

  long inserts(int table) {
    return inserts.getOrDefault(table, 0L);
  }

  /** How often writes of children have checked each foreign key. */
  Map<ForeignKey, Long> checks() {
    return checks;
  }
}
