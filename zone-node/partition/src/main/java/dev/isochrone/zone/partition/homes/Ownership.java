package dev.isochrone.zone.partition.homes;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a replica may serve rows whose home may be moving, and whose writes it may still
 * lack. Pure.
 *
 * <p>A former home logs a freeze after its last writes, so a new home serves a row once it has
 * received that freeze from every former home. For example, if home version 7 moves a row from
 * eu-west to us-east, then us-east refuses the row until it has freeze 7 from all partitions of
 * eu-west. {@code Home.former()} lists a row's former homes, each with the home version at which it
 * lost the row.
 *
 * <p>A failed-over former home is not awaited, so its move is called <b>forced</b>; the heir's own
 * freeze takes the place of its freeze. In transactional tables the heir must also wait while the
 * failover's cut is <b>open</b>: it first undoes the failed region's versions after the cut, by new
 * writes called <b>rewrites</b>.
 *
 * <p>A region that has joined the cluster later must also wait for its <b>first copy</b> of all
 * rows of a former home.
 *
 * @param region the region of the replica
 * @param directory the one in which the rows' home was found
 * @param metadata the applied state of the replica
 */
public record Ownership(Region region, Directory directory, PartitionMetadata metadata) {
  private static final long RETRY_MILLIS_MIN = 20;
  private static final long RETRY_MILLIS_MAX = 1_000;

  /**
   * Refuses writes and strong reads of rows with this region as their home, if they may have moved
   * away, or have not arrived completely. Rows that have arrived stay so. But they can move away
   * before a write is applied, so apply checks that again.
   */
  public Optional<Refusal> check(TableSpec table, Home home) {
    return check(home)
        .or(() -> awaitsCut(table, home) ? Optional.of(HomeRefusals.REVERTING) : Optional.empty())
        .or(() -> checkFirstCopies(home));
  }

  /**
   * Refuses rows that may have moved away, or whose former homes' last writes have not arrived.
   * Unlike the other {@code check}, it ignores open cuts and missing first copies.
   */
  public Optional<Refusal> check(Home home) {
    // The log has frozen a later home version than the directory has, and that version may have
    // moved the rows away.
    if (frozen() > versions().current()) {
      return Optional.of(HomeRefusals.ROUTED_BEFORE_FREEZE);
    } else if (hasHeardOfOwnFailover()) {
      return Optional.of(HomeRefusals.FAILED_OVER);
    } else if (!home.former().isEmpty()
        && versions().isRestoredBefore(OriginFrontier.heardVersion(metadata))) {
      // Another region has named a home version so far ahead that the directory must have been
      // restored since. The restore may have lost the move. The former home then goes on writing,
      // although its freeze has arrived.
      return Optional.of(HomeRefusals.DIRECTORY_RESTORED);
    }
    for (Map.Entry<Region, Integer> former : home.former().entrySet()) {
      if (!hasLastWrites(home, former.getKey(), former.getValue())) {
        return Optional.of(
            versions().isForced(former.getKey(), former.getValue())
                ? HomeRefusals.NOT_FROZEN
                : HomeRefusals.waitingFor(former.getKey(), retryAfter()));
      }
    }
    return Optional.empty();
  }

  /** The regions of which the replica may lack writes to rows with this home. */
  public Collection<Region> writers(Home home) {
    if (isDirectoryBehind()) {
      return directory.regions().keySet(); // The rows may have moved anywhere.
    }
    List<Region> writers = new ArrayList<>(List.of(home.region()));
    home.former()
        .forEach((former, version) -> {
          if (!hasLastWrites(home, former, version) || lacksFirstCopy(former)) {
            writers.add(former);
          }
        });
    if (writers.size() > 1) {
      // The new home does not serve the rows yet, because some former home is awaited. Until it
      // does, it also applies the late writes of a failed former home. So that region counts as a
      // writer too, even if hasLastWrites holds for it.
      home.former().entrySet().stream()
          .filter(former -> versions().isForced(former.getKey(), former.getValue()))
          .map(Map.Entry::getKey)
          .filter(former -> !writers.contains(former))
          .forEach(writers::add);
    }
    return writers;
  }

  /**
   * Whether the replica may have versions of the rows that a failover takes back, and so parts of
   * transactions. That is so while a cut of the rows is open, or the directory is too old to tell.
   * In the heir it ends with the cut, because the heir has then made its rewrites. In any other
   * region it lasts until the failover that took the rows has ended, and the heir's rewrites have
   * arrived.
   */
  public boolean mayHaveLostVersions(TableSpec table, Home home) {
    if (!table.attributes().isTransactional()) {
      return false;
    } else if (isDirectoryBehind() || awaitsCut(table, home)) {
      return true;
    }
    List<Cut> cuts = versions().cutsOf(home.former());
    if (cuts.isEmpty() || home.region().equals(region)) {
      return false;
    }
    Origin heir = directory.region(home.region()).orElseThrow().origin();
    return cuts.stream().anyMatch(cut -> mayBeInOpenFailover(cut, home))
        || !hasRewrites(heir, cuts.stream().mapToInt(Cut::since).reduce(home.epoch(), Math::max));
  }

  /**
   * Whether the rows may have left the cut's region by its failover that is still open. Rows that
   * the region had handed over before it failed again must not wait for that failover.
   */
  private boolean mayBeInOpenFailover(Cut cut, Home home) {
    if (!cut.hasTaken(home.former()) || !versions().isFailedOver(cut.region())) {
      return false;
    }
    int failedAt = versions().failovers().getOrDefault(cut.region(), 0);
    int leftAt = home.former().getOrDefault(cut.region(), 0);
    int frozen =
        directory
            .region(cut.region())
            .map(entry -> OriginFrontier.receivedFreeze(metadata.parts(), entry.origin()))
            .orElse(0);
    // failedAt is the home version of the region's open failover, leftAt the one at which the rows
    // left the region, and frozen the region's last freeze that has arrived. The answer is yes in
    // three cases:
    // 1. The rows left at the open failover.
    // 2. They left earlier, but the region's freeze for that move has not arrived.
    // 3. They left at this cut's failover, and the region is back and has sent its freeze for
    // failedAt. A second order for a failover that is still open raises failedAt. Once the region
    // is back, that can't be told from a failover that has ended, followed by another one.
    return leftAt >= failedAt || frozen < leftAt || (leftAt == cut.since() && frozen >= failedAt);
  }

  /**
   * Whether the heir's rewrites for the failovers up to a version have arrived. That is so once a
   * freeze has arrived that the heir logged after the end of these failovers. The freeze of the
   * present home version is one. An earlier freeze also does if it is at least of the given
   * version, and marks no region as failed over in any partition of the heir. That second case is
   * needed because the home version also rises while the heir is away, so its newest freeze may not
   * come for long.
   */
  private boolean hasRewrites(Origin heir, int version) {
    int received = OriginFrontier.receivedFreeze(metadata.parts(), heir);
    return received >= versions().current()
        || (received >= version
            && metadata.parts().cursors().entrySet().stream()
                .filter(each -> each.getKey().origin().equals(heir) && !each.getValue().isMerged())
                .noneMatch(each -> each.getValue().freezes().received().hasFailovers()));
  }

  private Optional<Refusal> checkFirstCopies(Home home) {
    for (Region former : home.former().keySet()) {
      if (lacksFirstCopy(former)) {
        return Optional.of(HomeRefusals.waitingForFirstCopy(former));
      }
    }
    return Optional.empty();
  }

  /**
   * Whether this region has joined after the writer, and has not received all of the writer's rows.
   * A region that joins later has a greater origin, and its frontier of the writer is MIN until the
   * first copy is complete. Until then it serves no rows inherited from the writer, so no change of
   * these rows is late.
   */
  public boolean lacksFirstCopy(Region writer) {
    if (!directory.joinedLater().contains(region)) {
      return false;
    }
    RegionEntry own = directory.regions().get(region);
    RegionEntry other = directory.regions().get(writer);
    return own != null
        && other != null
        && other.origin().compareTo(own.origin()) < 0
        && OriginFrontier.of(metadata, other.origin()).frontier().equals(HlcTimestamp.MIN);
  }

  private boolean awaitsCut(TableSpec table, Home home) {
    return table.attributes().isTransactional()
        && !versions().cuts().isEmpty()
        && versions().cutsOf(home.former()).stream().anyMatch(Cut::isOpen);
  }

  /** Whether the replica has heard of a move of homes that the directory lacks. */
  public boolean isDirectoryBehind() {
    return OriginFrontier.heardVersion(metadata) > versions().current();
  }

  /**
   * Whether a link has brought a home version that the directory lacks, and that may have failed
   * this region over. Other newer versions need no refusal: any other change that takes rows from
   * this region waits for this replica's freeze, and {@code check} refuses once that is logged.
   */
  private boolean hasHeardOfOwnFailover() {
    int known = versions().current();
    for (Cursor cursor : metadata.parts().cursors().values()) {
      if (cursor.heardFreeze() > known
          && cursor.freezes().mayMark(metadata.identity().orElseThrow().self().origin())) {
        return true;
      }
    }
    return false;
  }

  /** A time after all writes that the replica has got from former homes. */
  public HlcTimestamp lastFreeze() {
    HlcTimestamp last = metadata.parts().freeze().at();
    for (Cursor cursor : metadata.parts().cursors().values()) {
      last = last.max(cursor.freezes().received().at());
    }
    return last;
  }

  /**
   * Whether no write that the former home took before this version can still change the rows here.
   * That is so once the former home's freeze of that version is here, which is this log's own
   * freeze if the former home is this region. The heir of a failed region can't wait for that
   * region, and needs its own freeze instead.
   */
  private boolean hasLastWrites(Home home, Region former, int version) {
    if (former.equals(region)) {
      return frozen() >= version;
    }
    if (home.region().equals(region) && versions().isForced(former, version)) {
      // Until this log has frozen the rows' epoch and the failover, a leader with an older
      // directory could take late writes for ordinary ones, and apply them.
      return frozen() >= Math.max(home.epoch(), versions().failovers().getOrDefault(former, 0));
    }
    RegionEntry entry = directory.regions().get(former);
    return entry == null // It was removed, after all regions had got its writes.
        || OriginFrontier.receivedFreeze(metadata.parts(), entry.origin()) >= version;
  }

  /** Short while a move takes its usual time, and longer the longer it is stuck. */
  private Duration retryAfter() {
    long waitedMillis =
        frozen() < versions().current()
            ? 0
            : metadata.time().last().millis() - metadata.parts().freeze().at().millis();
    return Duration.ofMillis(Math.min(RETRY_MILLIS_MAX, RETRY_MILLIS_MIN + waitedMillis / 8));
  }

  /** The home version of this partition's own last freeze. */
  private int frozen() {
    return metadata.parts().freeze().homeVersion();
  }

  private HomeVersions versions() {
    return directory.overrides().versions();
  }
}
