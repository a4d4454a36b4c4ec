package dev.isochrone.zone.partition.homes;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.Succession;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.rows.LateChanges;
import dev.isochrone.zone.partition.rows.LateChanges.Candidate;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the late writes in the batches that a leader receives from other regions. Apply knows no
 * homes, so the leader looks them up in its directory, and logs the result with the batch as {@link
 * LateChanges}. A <b>candidate</b> is a change that a failed-over region wrote to a row which this
 * region has inherited. It is late unless the partition has already had its version, which apply
 * decides. Pure.
 *
 * @param region the leader's region
 */
public record LateChangeFinder(Region region, Directory directory) {
  private static final Refusal SENDER_UNAWARE =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the sending region was failed over; its last changes are taken once its nodes have heard that from their controllers",
          Duration.ofMillis(200));

  private static final Refusal DIRECTORY_BEHIND =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the sending region was failed over, and knows of newer homes than this node, which may be its heir now",
          Duration.ofMillis(200));

  private static final Refusal CUT_OPEN =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the heirs take the last changes of a failed region once they have reverted its torn transactions",
          Duration.ofMillis(200));

  /**
   * For copies of a failed region's rows from another sender. A copy of all rows can't wait at its
   * sender, because the revert may need the end of that copy.
   */
  private static final Refusal COPY_MEETS_CUT =
      Refusal.later(
          RefusalCode.NOT_READY,
          "the batch has copies of a failed region's rows, whose heirs still revert its torn transactions; if they wait for this link, only 'isochrone region failover REGION --keep-all' ends that",
          Duration.ofMillis(200));

  /**
   * Builds the command that applies a batch, or refuses the batch for now in three cases:
   *
   * <ul>
   *   <li>It has late changes for an open cut, one whose heirs have not finished reverting. The
   *       cursor would pass versions that are not in the rows.
   *   <li>It has changes to rows that the failover has taken, and the sender does not know of its
   *       failover. The sender would count the acknowledgement for write concerns, and would not
   *       obey {@link HeirsFirst}, by which a failed-over region sends its last writes to their
   *       heirs before any other region.
   *   <li>The sender is failed over, and knows newer homes than this node.
   * </ul>
   *
   * <p>A batch's freeze shows which home version its sender knows.
   *
   * @param log the leader's applied state
   */
  public Outcome<RowCommand.Remote> classify(ChangeBatch batch, PartitionMetadata log) {
    Freeze frozen = log.parts().freeze();
    // Nothing can be late without a failover. The log's freeze may know of one that this node's
    // directory lacks. The command then names the directory's home version, and apply refuses it.
    if (batch.changes().isEmpty() || (versions().failovers().isEmpty() && !frozen.hasFailovers())) {
      return Outcome.done(new RowCommand.Remote(batch, LateChanges.NONE, 0));
    }
    Origin sender = batch.source().origin().origin();
    List<Candidate> candidates = new ArrayList<>();
    try {
      for (Change change : batch.changes()) {
        Optional<Candidate> candidate = find(change, sender, log);
        if (candidate.isPresent() && meetsCut(candidate.get(), change, log)) {
          return Outcome.refused(failed(sender).isPresent() ? CUT_OPEN : COPY_MEETS_CUT);
        }
        candidate.ifPresent(candidates::add);
      }
    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(
              RefusalCode.INVALID_REQUEST, "invalid change from " + sender + ": " + e.problem()));
    }

    int senderFailedAt = failed(sender).map(this::failedAt).orElse(0);
    // The freeze is older than the sender's failover, so the sender does not know of it. Its batch
    // waits if it changes a row that this region or any other has taken over.
    if (batch.freeze().homeVersion() < senderFailedAt
        && (!candidates.isEmpty() || hasTakenRows(batch, failed(sender).orElseThrow()))) {
      return Outcome.refused(SENDER_UNAWARE);
    }
    return senderFailedAt > 0 && batch.freeze().homeVersion() > versions().current()
        ? Outcome.refused(DIRECTORY_BEHIND)
        : Outcome.done(
            new RowCommand.Remote(batch, new LateChanges(versions().current(), candidates), 0));
  }

  /** Whether the batch changes a row whose home is no longer its sender. */
  private boolean hasTakenRows(ChangeBatch batch, Region sender) {
    return batch.changes().stream()
        .filter(change -> change.kind() == Change.Kind.ROW)
        .map(Change::key)
        .flatMap(key ->
            directory
                .table(key.tableId())
                .flatMap(table -> Succession.home(directory, table, key))
                .stream())
        .anyMatch(home -> !home.equals(sender));
  }

  /**
   * Whether a candidate must wait for an open cut. That concerns rows which the writer has lost at
   * the home version of that cut's failover, or later. A copy of a version that this partition has
   * already had changes no row, so it need not wait. The partition has had all versions up to its
   * frontier of the version's origin.
   */
  private boolean meetsCut(Candidate candidate, Change change, PartitionMetadata log)
      throws FormatException {
    if (versions().openCuts().stream().noneMatch(cut -> candidate.lostAt() >= cut.since())) {
      return false;
    }
    Stamp stamp = change.subject().version();
    return change.kind() != Change.Kind.COPY
        || stamp.at().isAfter(OriginFrontier.of(log, stamp.origin()).frontier());
  }

  /**
   * The candidate for a change, if it is one. The writer of a {@code ROW} change is its sender. A
   * {@code COPY} passes on a version that another region may have written, so its stamp names the
   * writer.
   *
   * <p>The writer must be failed over. There is no candidate if this region has joined after the
   * writer and still lacks the first copy of its rows, because it serves none of those rows until
   * then. There is also none if the table is gone, or the key has no home.
   */
  private Optional<Candidate> find(Change change, Origin sender, PartitionMetadata log)
      throws FormatException {
    Optional<Region> writer =
        switch (change.kind()) {
          case ROW -> failed(sender);
          case COPY -> failed(change.subject().version().origin());
          case CONFLICT, CONFLICT_WITHDRAWN, CONFLICT_COPY -> Optional.empty();
        };
    Optional<TableSpec> table =
        writer
            .filter(failed -> !new Ownership(region, directory, log).lacksFirstCopy(failed))
            .flatMap(any -> directory.table(change.key().tableId()));
    return table.isEmpty()
        ? Optional.empty()
        : Placement.place(directory, table.get(), KeyTuple.decode(change.key().tuple()))
            .fold(
                place -> candidate(change.sequence(), writer.orElseThrow(), place.home()),
                noHome -> Optional.empty());
  }

  /**
   * The candidate for a change, if the writer has lost the row by its failover, and this region is
   * the row's home, or has been its home since. {@code former} maps each former home of the row to
   * the home version at which it lost the row. Such a loss is "forced" if the former home's open
   * failover happened at that version or later, so that no region has waited for its freeze.
   */
  private Optional<Candidate> candidate(long sequence, Region writer, Home home) {
    Integer lostAt = home.former().get(writer);
    if (lostAt == null || !versions().isForced(writer, lostAt)) {
      return Optional.empty();
    } else if (home.region().equals(region)) {
      return Optional.of(new Candidate(sequence, lostAt, home.epoch(), awaited(home)));
    }
    // This region may have inherited the row, and lost it again at a home version after the
    // writer's failover. The change is then a candidate too. If this region lost the row before the
    // failover, it has never served the row without the writer's changes, so none is late here.
    return home.former().getOrDefault(region, 0) > versions().failovers().getOrDefault(writer, 0)
        ? Optional.of(new Candidate(sequence, lostAt, Candidate.PASSED_ON, new TreeMap<>()))
        : Optional.empty();
  }

  /**
   * The freezes that must arrive before this region serves the row: one from each other former home
   * whose loss of the row was not forced. {@link Ownership#check} waits for them.
   */
  private SortedMap<Origin, Integer> awaited(Home home) {
    SortedMap<Origin, Integer> awaited = new TreeMap<>();
    home.former()
        .forEach((former, version) -> {
          if (!former.equals(region) && !versions().isForced(former, version)) {
            directory.region(former).ifPresent(entry -> awaited.put(entry.origin(), version));
          }
        });
    return awaited;
  }

  private Optional<Region> failed(Origin origin) {
    return directory.regionName(origin).filter(named -> failedAt(named) > 0);
  }

  /** The home version of a region's open failover; 0 if it is not failed over. */
  private int failedAt(Region named) {
    return versions().failovers().getOrDefault(named, 0);
  }

  private HomeVersions versions() {
    return directory.overrides().versions();
  }
}
