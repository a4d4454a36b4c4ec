package dev.isochrone.region.homes;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.StandbyChoice;
import dev.isochrone.model.table.TableName;
import dev.isochrone.region.directory.CommandResult;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A command of the global directory that changes the homes of rows, or the state of a failover.
 * Controllers of the first release can't read it.
 *
 * <p>A {@code HomeRequest} makes a command safe to repeat: it has an id, and the home version that
 * the caller knew. A failover is <b>open</b>, and its region <b>marked</b> as failed over, from
 * {@code FailOver} until {@code EndFailover}.
 */
public sealed interface HomeCommand extends GlobalDirectoryCommand.Feature {
  @Override
  default CommandResult<GlobalDirectoryState> applyTo(GlobalDirectoryState state) {
    return new HomeChanges(state).apply(this);
  }

  @Override
  default boolean isSizeLimited() {
    return this instanceof MoveHome;
  }

  /**
   * Gives the rows of a <b>scope</b> another home. A scope is a partition key, a value of the home
   * column, or all rows that the table's home rule gives to one region. Changes nothing if they
   * have that home.
   *
   * @param id id of the table
   * @param path the scope, and the wider scopes that contain it
   */
  record MoveHome(
      HomeRequest request, TableName table, int id, ScopePath path, Region to, MoveReason reason)
      implements HomeCommand {}

  /**
   * Moves all rows of a region to heirs that don't wait for it, and marks it as failed over. While
   * it is marked, another request only moves the rows that it has got since, such as those of new
   * tables.
   *
   * @param heir the new home, in tables that allow it
   * @param keepsAll the heirs revert nothing, even if their cut has begun
   */
  record FailOver(HomeRequest request, Region region, Optional<Region> heir, boolean keepsAll)
      implements HomeCommand {}

  /**
   * Takes an open cut to its next stage. The controllers first ask the heirs for the time of the
   * cut, and record it. The heirs then undo the later writes, and the controllers record the cut's
   * end. Changes nothing if the cut or the homes have changed since the heirs answered.
   *
   * @param homeVersion the home version at which the heirs were asked
   * @param time that of the cut if it has none yet, else that of its end
   */
  record AdvanceCut(Cut cut, int homeVersion, HlcTimestamp time) implements HomeCommand {}

  /**
   * Lets writes wait for a failed-over region again, and raises the home version. Write concerns
   * and DDL skip such a region until it is back and keeps up. If {@code counts} is false, writes
   * stop waiting for the region instead.
   *
   * @param version the home version of the failover; nothing changes if the region's open failover
   *     has another one
   */
  record CountRegion(Region region, int version, boolean counts) implements HomeCommand {}

  /**
   * Removes the mark of a failed-over region, once the heirs have all that it wrote.
   *
   * @param version the home version of the failover; nothing changes if the mark has another one
   */
  record EndFailover(Region region, int version) implements HomeCommand {}

  /**
   * Replaces the choices of standbys of all regions, and raises the home version if a change of
   * standbys begins.
   *
   * @param version of the directory on which the choices are based; nothing changes if it has
   *     another one
   */
  record ChooseStandbys(long version, SortedMap<Region, StandbyChoice> choices)
      implements HomeCommand {}

  /**
   * Records that a region has lost writes that are older than a time, as after a start from older
   * disks. All sequences then jump, because the region may have forgotten values that it handed
   * out. Changes nothing if another partition has reported the loss.
   */
  record RecordLoss(Region region, HlcTimestamp before, HlcTimestamp now) implements HomeCommand {}

  /** Moves back what failovers took from a region, except what was moved on purpose since. */
  record FailBack(HomeRequest request, Region region) implements HomeCommand {}
}
