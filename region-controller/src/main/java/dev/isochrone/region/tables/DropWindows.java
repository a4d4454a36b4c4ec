package dev.isochrone.region.tables;

import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides when the leader of the controllers purges {@linkplain DroppedTables kept tables}: dropped
 * or replaced tables that stay for an undrop. As a rule, a table expires one window of history
 * after its drop. Pure functions.
 *
 * <p>The directory lists the objects of SQL as tables, of four kinds. Only {@code TABLE} has rows
 * of users. The other three are <b>internal</b>: {@code INDEX}, {@code SEQUENCE}, and {@code
 * NO_ROWS}, which is a view, type or schema.
 *
 * <p>A load replaces a table by a successor with a new id, and the old table is its
 * <b>predecessor</b>. All of them share a <b>first id</b>, the id from before the first load. A
 * <b>scope</b> is the directory's record of a set of rows whose home has moved, with their present
 * home and their former ones.
 */
public record DropWindows(GlobalDirectoryState state) {
  /**
   * If repeated loads have replaced a table, only its oldest predecessor and this many newest ones
   * stay for their whole window.
   */
  static final int REPLACED_MAX = 10;

  /** The other predecessors stay this long, so that a backup can read their last changes. */
  static final Duration REPLACED_GRACE = Duration.ofMinutes(10);

  /** The commands that purge the tables whose window has ended. None can hit a table in use. */
  public List<TableCommand.DropTable> expired(Instant now) {
    Map<Integer, Instant> ends = ends();
    return all()
        .filter(table -> ends.getOrDefault(table.id(), Dropped.NO_END).isBefore(now))
        .map(table -> new TableCommand.DropTable(table.name(), table.id()))
        .toList();
  }

  /**
   * By the id of each kept table, when it expires. All tables of one statement or load have the
   * same time of their drop, and this method goes through the drops from the oldest to the newest.
   *
   * <p>An index waits for its table, by waiting for all tables with rows of users in its drop. A
   * sequence, type, view or schema waits for all such tables that were dropped with it or earlier,
   * because their definitions may need it.
   */
  public Map<Integer, Instant> ends() {
    Set<Integer> surplus = surplus();
    Map<Integer, Instant> ends = new TreeMap<>();
    Instant ofAllSoFar = Instant.MIN;
    for (List<TableSpec> drop :
        all()
            .collect(
                Collectors.groupingBy(DroppedTables::timeOf, TreeMap::new, Collectors.toList()))
            .values()) {
      Instant ofDrop =
          drop.stream()
              .filter(table -> !table.attributes().links().isInternal())
              .map(table -> ownEnd(table, surplus))
              .reduce(Instant.MIN, DropWindows::later);
      ofAllSoFar = later(ofAllSoFar, ofDrop);
      for (TableSpec table : drop) {
        Instant awaited =
            switch (table.attributes().links().kind()) {
              case TABLE -> Instant.MIN;
              case INDEX -> ofDrop;
              case SEQUENCE, NO_ROWS -> ofAllSoFar;
            };
        ends.put(table.id(), later(ownEnd(table, surplus), awaited));
      }
    }
    return ends;
  }

  /**
   * When a kept table expires, apart from the tables that need it. That is one window after its
   * drop, or {@code REPLACED_GRACE} after it for a surplus predecessor.
   *
   * <p>A table that a load has replaced during a failover stays longer. For example, us-east is
   * failed over to eu-west, and a load then replaces {@code users}. When us-east returns, its late
   * writes belong to the old table, and become conflict records there. So the old table must stay
   * until the failback, and for one more window.
   *
   * <p>The directory shows this case in the scopes of the successors:
   *
   * <ol>
   *   <li>The rows of the new {@code users} that belong in us-east <b>begin at the heir</b>: the
   *       table is created with a scope whose home is eu-west. That scope lists us-east among the
   *       failed regions from which the rows were taken, but not among their former homes, because
   *       they never were there. While any successor has such a scope ({@code hasBegunAtHeir}), the
   *       end is {@code NO_END}, and the table does not expire.
   *   <li>The failback moves the rows to us-east, and takes us-east off the list of failed regions.
   *       That ends {@code NO_END}; the end of the failover alone does not. The scope now has the
   *       reason {@code FAILBACK} and the time of that move, and the table stays for one window
   *       after the latest such time.
   * </ol>
   *
   * <p>An operator's move of the rows, or the removal of the failed region, also takes the region
   * off that list. It ends {@code NO_END} without a further window.
   */
  private Instant ownEnd(TableSpec kept, Set<Integer> surplus) {
    Duration window = kept.attributes().history();
    Instant end =
        kept.dropped()
            .orElseThrow()
            .keptUntil(surplus.contains(kept.id()) ? REPLACED_GRACE : window);
    // A failover gives the rows that it moves a former home. So if no scope of this table has one,
    // no failover has taken rows from it, and no late writes can arrive.
    if (scopes(kept).allMatch(moved -> moved.former().isEmpty())) {
      return end;
    }
    List<MovedScope> successors =
        state.tables().values().stream()
            .filter(next -> next.firstId() == kept.firstId() && next.id() > kept.id())
            .flatMap(this::scopes)
            .toList();
    return successors.stream().anyMatch(NewTableHeirs::hasBegunAtHeir)
        ? Dropped.NO_END
        : successors.stream()
            .filter(moved -> moved.reason() == MoveReason.FAILBACK)
            .flatMap(moved -> moved.time().stream())
            .map(failback -> failback.plus(window))
            .reduce(end, DropWindows::later);
  }

  private static Instant later(Instant first, Instant second) {
    return first.isAfter(second) ? first : second;
  }

  /**
   * The table's scopes. The directory files them by the table's name, not by its id. That is safe
   * although a successor takes over the name: a kept table is renamed to a reserved name that
   * contains its id, and its scopes are renamed with it.
   */
  private Stream<MovedScope> scopes(TableSpec table) {
    return state.homes().of(table.name()).values().stream();
  }

  /**
   * The ids of the predecessors beyond {@link #REPLACED_MAX}. Without that limit, a frequent load
   * fills the disks. All predecessors of a table have the same first id.
   */
  private Set<Integer> surplus() {
    return all()
        .sorted(Comparator.comparing(DroppedTables::timeOf))
        .collect(Collectors.groupingBy(TableSpec::firstId))
        .values()
        .stream()
        .flatMap(forms -> forms.stream().limit(Math.max(0, forms.size() - REPLACED_MAX)).skip(1))
        .map(TableSpec::id)
        .collect(Collectors.toSet());
  }

  private Stream<TableSpec> all() {
    return new DroppedTables(state).all();
  }
}
