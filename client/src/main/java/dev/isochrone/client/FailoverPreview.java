package dev.isochrone.client;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.failover.FailoverOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the failover of a region does.
 *
 * @param isAlreadyFailedOver whether it had happened before; then there are no tables
 * @param tables those with rows in the region
 * @param lease the length of the region leases that fence the region; empty if none are in force,
 *     so that the operator must keep clients away from it
 * @param warnings for people
 * @param lostTransactions counts the commits among the lost writes of transactional tables; a plain
 *     write is one. Empty if the heirs get no such table
 */
public record FailoverPreview(
    boolean isAlreadyFailedOver,
    List<TableChange> tables,
    Optional<Duration> lease,
    List<String> warnings,
    Optional<Loss> lostTransactions) {
  public FailoverPreview {
    tables = List.copyOf(tables);
    warnings = List.copyOf(warnings);
  }

  /** A preview without transactional tables. */
  public FailoverPreview(
      boolean isAlreadyFailedOver,
      List<TableChange> tables,
      Optional<Duration> lease,
      List<String> warnings) {
    this(isAlreadyFailedOver, tables, lease, warnings, Optional.empty());
  }

  /**
   * What the failover means for a table.
   *
   * @param heir the new home; empty if the rows stay, and can't be written until the region is back
   * @param staysBecause the reason for people; empty if there is an heir
   * @param completeUpTo the heir, and the homes to which rows are still moving, have all writes up
   *     to this time; empty if there is no heir or no such time is known. In a transactional table,
   *     it is the expected cut
   * @param lost the writes that these regions lack or revert. They become conflict records if the
   *     region returns
   */
  public record TableChange(
      TableName table,
      Optional<Region> heir,
      String staysBecause,
      Optional<HlcTimestamp> completeUpTo,
      Loss lost) {}

  /**
   * Writes that an heir lacks or reverts. Only the failed region can count those that it lacks.
   *
   * @param count puts and deletions of single rows; a lower bound unless it is exact
   * @param newest the time of the last counted one
   * @param isExact whether the leaders of all partitions of the region, and of heirs that revert,
   *     have counted
   */
  public record Loss(long count, Optional<HlcTimestamp> newest, boolean isExact) {
    public static final Loss NONE = new Loss(0, Optional.empty(), /* isExact= */ true);

    /** These and the other writes. */
    public Loss plus(Loss other) {
      return new Loss(
          count + other.count,
          Stream.concat(newest.stream(), other.newest.stream()).reduce(HlcTimestamp::max),
          isExact && other.isExact);
    }
  }

  /** The heirs of the tables that have one, for {@link FailoverOrder#expecting}. */
  public Map<TableName, Region> heirs() {
    return tables.stream()
        .filter(table -> table.heir().isPresent())
        .collect(Collectors.toMap(TableChange::table, table -> table.heir().orElseThrow()));
  }

  /** The lost writes of all tables. */
  public Loss lost() {
    return tables.stream().map(TableChange::lost).reduce(Loss.NONE, Loss::plus);
  }
}
