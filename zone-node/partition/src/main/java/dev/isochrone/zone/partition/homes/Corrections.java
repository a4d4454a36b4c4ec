package dev.isochrone.zone.partition.homes;

import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Succession;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.Rewrite;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Corrects late writes that a third region has applied, and that this heir never got. For example,
 * eu-west fails, and its last write of a row has reached ap-south but not the heir us-east. The two
 * regions would then disagree on that row.
 *
 * <p>Given the third region's copies of inherited rows, this class finds those that are newer than
 * the heir's own rows. For each, the heir writes its own row again, so that it wins in all regions,
 * and keeps the late write as a conflict record. Blocks on the disk.
 *
 * @param failed the region whose writes may be late
 * @param heir tells which rows this replica of the heir may serve
 */
public record Corrections(Region failed, Ownership heir, PartitionStore store) {

  /**
   * The command that rewrites the rows of the first late writes among these copies, as many as fit
   * into one command, and records those writes; empty if none is left. Refuses a row that the heir
   * does not serve yet, because its value is not final.
   */
  public Outcome<Optional<TransactionCommand.Revert>> next(List<KeyedRow> copies) {
    List<Rewrite> rewrites = new ArrayList<>();
    List<KeyedRow> late = new ArrayList<>();
    long bytes = 0;
    for (KeyedRow copy : copies) {
      Optional<TableSpec> table = heir.directory().table(copy.key().tableId());
      Optional<Home> home =
          table
              .flatMap(spec -> Succession.locate(heir.directory(), spec, copy.key()))
              .filter(found -> isInherited(found, copy.row().version()));
      Optional<StoredRow> own = store.newest(copy.key());
      if (home.isEmpty() || !isAhead(copy.row(), own)) {
        continue;
      }
      Optional<Refusal> unserved = heir.check(table.orElseThrow(), home.get());
      if (unserved.isPresent()) {
        return Outcome.refused(unserved.get());
      }
      Rewrite rewrite = Rewrite.over(copy, own, routedBy(home.get()));
      rewrites.add(rewrite);
      late.add(copy);
      bytes +=
          rewrite.mutation().bytesMax()
              + copy.key().bytes().length()
              + copy.row().record().length();
      if (bytes >= TransactionCommand.Part.BYTES_MAX) {
        break;
      }
    }
    return Outcome.done(
        late.isEmpty()
            ? Optional.empty()
            : Optional.of(new TransactionCommand.Revert(rewrites, late)));
  }

  /**
   * Whether the row is at home here, and the failed region wrote this version before it lost the
   * row in a failover.
   *
   * <p>{@code lostAt} is the home version at which the failed region lost the row, or 0 if it never
   * was the row's home. A version with a lower home epoch was written before that. {@code isForced}
   * holds if the region's open failover happened at {@code lostAt} or later. The heir then serves
   * the row without waiting for the failed region's last writes, so it may lack some. A planned
   * move without a failover waits for these writes, and needs no correction.
   */
  private boolean isInherited(Home home, Version version) {
    int lostAt = home.former().getOrDefault(failed, 0);
    return home.region().equals(heir.region())
        && heir.directory().regionName(version.stamp().origin()).equals(Optional.of(failed))
        && version.homeEpoch() < lostAt
        && versions().isForced(failed, lostAt);
  }

  /**
   * Whether the copy is newer than the heir's row. If the heir has no row, a tombstone does not
   * count, because the heir may have had that deletion and forgotten it.
   */
  private static boolean isAhead(StoredRow copy, Optional<StoredRow> own) {
    return own.isPresent()
        ? copy.version().compareTo(own.get().version()) > 0
        : !RecordCodec.isTombstone(copy.record());
  }

  private Mutation.RoutedBy routedBy(Home home) {
    return new Mutation.RoutedBy(home.ruleVersion(), home.epoch(), versions().current());
  }

  private HomeVersions versions() {
    return heir.directory().overrides().versions();
  }
}
