package dev.isochrone.region.directory;

import dev.isochrone.model.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The directory's counters for the next origin number and table id, and the ids of recent requests.
 * Numbers are never reused.
 *
 * <p>A client repeats a request whose answer was lost. The request is remembered so that its
 * repetition changes nothing, and for example creates no second table. Besides the creation of a
 * table, DDL statements, loads and staged commits note their requests here.
 *
 * @param origin number of the next region incarnation
 * @param table id of the next table
 * @param created recent requests, oldest first; at most {@link #CREATED_MAX}
 */
public record IdCounters(int origin, int table, List<CreatedTable> created) {
  /** Number of remembered requests. A repetition of an older request is not recognised. */
  public static final int CREATED_MAX = 256;

  static final IdCounters FIRST = new IdCounters(1, 1, List.of());

  /**
   * A remembered request, with the table id that it received; 0 if it only notes the end of a
   * staged commit.
   */
  public record CreatedTable(String request, int table) {}

  public IdCounters {
    created = List.copyOf(created);
    if (origin < 1 || table < 1 || created.size() > CREATED_MAX) {
      throw new IllegalArgumentException(
          "invalid counters: origin %s, table %s, %s requests"
              .formatted(origin, table, created.size()));
    }
  }

  Origin nextOrigin() {
    return new Origin(origin);
  }

  IdCounters withNextOrigin() {
    return new IdCounters(Math.addExact(origin, 1), table, created);
  }

  /**
   * Passes over origin numbers. A restored directory does so, because the lost one may have given
   * them out.
   */
  IdCounters skippingOrigins(int count) {
    return new IdCounters(Math.addExact(origin, count), table, created);
  }

  /**
   * Passes over table ids that have just been given out or reserved, or that servers may know from
   * a lost state of the directory.
   */
  public IdCounters skippingTables(int count) {
    return new IdCounters(origin, Math.addExact(table, count), created);
  }

  /** Remembers the table that a request has brought about. */
  public IdCounters remembering(String request, int id) {
    List<CreatedTable> next = new ArrayList<>(created);
    if (next.size() == CREATED_MAX) {
      next.remove(0);
    }
    next.add(new CreatedTable(request, id));
    return new IdCounters(origin, table, next);
  }

  /** The id of the table that this request created, if the request is remembered. */
  public Optional<Integer> tableCreatedBy(String request) {
    return created.stream()
        .filter(createdTable -> createdTable.request().equals(request))
        .map(CreatedTable::table)
        .findAny();
  }
}
