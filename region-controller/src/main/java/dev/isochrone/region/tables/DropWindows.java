package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides when the leader purges {@linkplain DroppedTables kept tables}. Pure functions. */
public record DropWindows(GlobalDirectoryState state) {
  /** After repeated loads of a table, its oldest predecessor and this many newest ones stay. */
  static final int REPLACED_MAX = 10;

  /** The others stay this long, so that a backup can read their last changes. */
  static final Duration REPLACED_GRACE = Duration.ofMinutes(10);

  /**
   * The commands that purge the tables whose window has ended. None can hit a table in use. An
   * index waits for its table. A sequence, type, view or schema waits for all tables that were
   * dropped with it or earlier, because their definitions may need it.
   */
  public List<TableCommand.DropTable> expired(Instant now) {
    Set<Integer> surplus = surplus();
    Predicate<TableSpec> hasEnded =
        table ->
            table
                    .dropped()
                    .orElseThrow()
                    .keptUntil(
                        surplus.contains(table.id())
                            ? REPLACED_GRACE
                            : table.attributes().history())
                    .isBefore(now)
                && !recordsLateWrites(table, now);
    NavigableSet<HlcTimestamp> unexpired =
        all()
            .filter(table -> !table.attributes().links().isInternal() && !hasEnded.test(table))
            .map(DroppedTables::timeOf)
            .collect(Collectors.toCollection(TreeSet::new));
    return all()
        .filter(hasEnded)
        .filter(
            table ->
                switch (table.attributes().links().kind()) {
                  case TABLE -> true;
                  case INDEX -> !unexpired.contains(DroppedTables.timeOf(table));
                  case SEQUENCE, NO_ROWS -> unexpired.floor(DroppedTables.timeOf(table)) == null;
                })
        .map(table -> new TableCommand.DropTable(table.name(), table.id()))
        .toList();
  }

  /**
   * Whether a table that a load has replaced during a failover must stay for the conflict records
   * of the failed region: until the failback, and for one more window.
   */
  private boolean recordsLateWrites(TableSpec kept, Instant now) {
    Instant windowBegin = now.minus(kept.attributes().history());
    Predicate<MovedScope> hasJustReturned =
        moved ->
            moved.reason() == MoveReason.FAILBACK
                && moved.time().filter(windowBegin::isBefore).isPresent();
    return scopes(kept).anyMatch(moved -> !moved.former().isEmpty())
        && state.tables().values().stream()
            .filter(next -> next.firstId() == kept.firstId() && next.id() > kept.id())
            .flatMap(this::scopes)
            .anyMatch(hasJustReturned.or(NewTableHeirs::hasBegunAtHeir));
  }

  private Stream<MovedScope> scopes(TableSpec table) {
    return state.homes().of(table.name()).values().stream();
  }

  /** The ids beyond {@link #REPLACED_MAX}. Without that limit, a frequent load fills the disks. */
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
