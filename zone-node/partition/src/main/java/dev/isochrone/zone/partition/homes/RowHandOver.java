package dev.isochrone.zone.partition.homes;

import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Recipients;
import dev.isochrone.placement.Residency;
import dev.isochrone.placement.Succession;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Replica;
import dev.isochrone.zone.partition.outbox.RowPass;
import dev.isochrone.zone.partition.outbox.RowStep;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends rows to the regions that become their holders because another region departs, as long as
 * this replica leads. For example, a table keeps two copies, and one of its holders is removed: a
 * third region must get the rows. Until the departure ends, it is <b>pending</b>, and the third
 * region is a <b>learner</b>, which gets changes but serves no reads.
 *
 * <p>In a <b>pass</b>, the leader reads all its rows step by step, and puts those that learners
 * lack into the outbox. The log does not record how far a pass has come, so another leader begins
 * again.
 */
public final class RowHandOver {
  private final Replica replica;
  private final Supplier<Directory> directory;
  private final Region region;

  /** Used by the thread that calls {@link #next}. */
  private @Nullable Pass pass;

  private volatile Optional<Task> completed = Optional.empty();

  /** What a pass is for. A merge adds slots, whose rows an earlier pass has not seen. */
  private record Task(List<Departure> departures, Optional<PartitionIdentity> identity) {}

  public RowHandOver(Replica replica, Supplier<Directory> directory, Region region) {
    this.replica = replica;
    this.directory = directory;
    this.region = region;
  }

  /** Whether the outbox has got all rows for exactly these pending departures. Thread-safe. */
  public boolean isComplete(List<Departure> departures) {
    return completed.equals(Optional.of(task(departures)));
  }

  private Task task(List<Departure> departures) {
    return new Task(departures, replica.metadata().identity());
  }

  /**
   * Proposes the next rows for the outbox. A pass waits in these cases:
   *
   * <ul>
   *   <li>This replica does not lead, or its log lacks a pending departure.
   *   <li>The cut of a failover may be open, because an heir refuses the failed region's versions
   *       meanwhile.
   *   <li>Learners might drop the rows; see {@code mayBeForgotten}.
   *   <li>This region's own departure is sealed, which means that the other regions have no links
   *       to it any more.
   * </ul>
   *
   * @return completes when the rows are in the outbox or were refused; call this method again then.
   *     Empty if there is nothing to do now
   */
  public Optional<CompletableFuture<Outcome<ApplyResult.Acknowledged>>> next() {
    Directory current = directory.get();
    List<Departure> pending = current.departures().stream().filter(Departure::isPending).toList();
    if (pending.isEmpty() || isComplete(pending)) {
      pass = null;
      return Optional.empty();
    }
    // Wait until the log has the departures. From that entry on, links send new changes to the
    // learners too, or wait for a directory that names them (see waitingForDirectory). A pass that
    // begins afterwards reads all earlier changes, so none falls in between.
    Departures logged = replica.metadata().parts().departures();
    if (!replica.isLeader()
        || !pending.stream().allMatch(logged::hasReached)
        || DepartureRelay.mayMeetCut(current, replica)
        || mayBeForgotten(current)
        || current.departure(region).filter(Departure::isSealed).isPresent()) {
      return Optional.empty();
    }
    Task task = task(pending);
    if (pass == null || !pass.task.equals(task)) {
      pass = new Pass(current, task);
    }
    return pass.next();
  }

  /**
   * Whether learners might drop the rows. A departure raises the home version, and each batch of a
   * link names the version that this log has frozen. During a relocation, a learner keeps the rows
   * only if the batch names the raised version. So the log must have frozen that version first.
   */
  private boolean mayBeForgotten(Directory current) {
    return current.relocation().isPresent()
        && replica.metadata().parts().freeze().homeVersion()
            < current.overrides().versions().current();
  }

  /**
   * Wraps the rules that say which rows this partition's links send, so that a link waits while the
   * node's directory is behind the log. The answer {@code UNKNOWN_TABLE} makes the link wait.
   *
   * <p>A table with a limited number of copies waits if the directory lacks a departure, because it
   * then lacks the learners, too. A table also waits if the directory lacks a stage of its
   * relocation, or if its rows are picked by homes that may have moved.
   */
  public Residency waitingForDirectory(Residency residency) {
    return new Residency() {
      @Override
      public Decision of(int tableId, Region peer) {
        Decision unknown = new Decision(Permission.UNKNOWN_TABLE, Optional.empty());
        Decision decision =
            lacksLearners(tableId) || lacksRelocation(tableId)
                ? unknown
                : residency.of(tableId, peer);
        return decision.permission() == Permission.SOME_ROWS && lacksMove() ? unknown : decision;
      }

      @Override
      public boolean isRecipient(StoredKey key, Region peer) {
        return residency.isRecipient(key, peer);
      }
    };
  }

  /** Whether the log has a later stage of the table's relocation than the directory. */
  private boolean lacksRelocation(int tableId) {
    ActiveRule rule = replica.metadata().parts().rules().get(tableId);
    return rule != null && rule.relocatedAt() > directory.get().overrides().versions().current();
  }

  /**
   * Whether the log has frozen a home version that the directory lacks. Rows may then have other
   * homes than the directory says. That matters if the peer gets only some rows of a table.
   */
  private boolean lacksMove() {
    return replica.metadata().parts().freeze().homeVersion()
        > directory.get().overrides().versions().current();
  }

  /**
   * Whether the table has a limited number of copies, and the log has a departure that the
   * directory lacks, or has only at an earlier stage.
   */
  private boolean lacksLearners(int tableId) {
    Directory current = directory.get();
    for (Departure logged : replica.metadata().parts().departures().byOrigin().values()) {
      if (current
          .departure(logged.region())
          .filter(known -> known.stage().compareTo(logged.stage()) >= 0)
          .isEmpty()) {
        return current
            .table(tableId)
            .filter(table -> !table.placement().copies().isAll())
            .isPresent();
      }
    }
    return false;
  }

  /** One pass over the rows, for one list of departures. */
  private final class Pass {
    private final Directory planned;
    private final Task task;
    private final Map<Integer, TableSpec> tables = new HashMap<>();
    private final Set<Source> sources = new HashSet<>();
    private final RowPass rows = new RowPass(replica, (metadata, row) -> choose(row));
    private final List<RowKey> chosen = new ArrayList<>();

    /** The stored key up to which the rows are in the outbox; empty at the beginning. */
    private volatile Bytes position = Bytes.EMPTY;

    /** The rows of one table with one home, which this region has to hand over. */
    private record Source(int table, Region home) {}

    Pass(Directory planned, Task task) {
      this.planned = planned;
      this.task = task;
      for (TableSpec table : planned.tables().values()) {
        for (Region home : planned.homes(table)) {
          if (Recipients.handsOver(planned, table, home, region)) {
            tables.put(table.id(), table);
            sources.add(new Source(table.id(), home));
          }
        }
      }
    }

    Optional<CompletableFuture<Outcome<ApplyResult.Acknowledged>>> next() {
      if (sources.isEmpty()) {
        completed = Optional.of(task);
        return Optional.empty();
      }
      chosen.clear();
      return rows.next(position, replica.metadata().outbox().trimmed()).map(this::propose);
    }

    private CompletableFuture<Outcome<ApplyResult.Acknowledged>> propose(RowStep step) {
      return replica
          .propose(new OwnershipCommand.HandOver(chosen))
          .thenApply(outcome -> {
            if (outcome instanceof Outcome.Done<?>) {
              position = step.upTo();
              if (step.isLast()) {
                completed = Optional.of(task);
              }
            }
            return outcome;
          });
    }

    /** Whether a row must be handed over. If so, it also adds the row to {@code chosen}. */
    private boolean choose(KeyedRow row) {
      TableSpec table = tables.get(row.key().tableId());
      return table != null
          && Succession.home(planned, table, row.key())
              .filter(home -> sources.contains(new Source(table.id(), home)))
              .isPresent()
          && chosen.add(new RowKey(row.key(), row.row().version()));
    }
  }
}
