package dev.isochrone.zone.comparison;

import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.LongWork;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.cluster.ReplicaStatus.LinkState;
import dev.isochrone.wire.comparison.ComparedRows;
import dev.isochrone.wire.comparison.ComparisonQuery;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * Compares rows of the partitions that this node leads with their copies in other regions, to find
 * copies that are wrong. One request compares one partition with one region for a short time, and
 * returns the key at which the next request continues. {@link CopyComparison} does the comparing.
 *
 * <p>A result is <b>starved</b> if the copies can't be compared now, for example because their link
 * is paused or far behind. Thread-safe; never blocks.
 *
 * @param links the links from a partition that this node leads to other regions
 * @param canResend whether all servers can read copies of rows, which the first release can't
 */
public record ComparisonHandler(
    LocalNode localNode,
    Gateway gateway,
    LocalReplicas replicas,
    IntFunction<List<ReplicaStatus.Link>> links,
    CopyFinder copies,
    BooleanSupplier canResend,
    ComparisonThreads threads,
    LongWork work) {
  /** A comparison returns its results after this time. */
  private static final Duration WORK = Duration.ofSeconds(2);

  /** Finds the copies of a partition's rows. */
  @FunctionalInterface
  public interface CopyFinder {
    /** Returns the copies in a partition of another region. */
    RowSource find(RegionEntry region, int partition, RowScope scope);
  }

  /** Rounds that compare all partitions that this node leads with all their copies. */
  public ComparisonRounds rounds(Duration every) {
    return new ComparisonRounds(every, this::round, this::handle, gateway.ticker());
  }

  private List<ComparisonQuery> round() {
    RegionEntry home = localNode.region();
    List<ComparisonQuery> queries = new ArrayList<>();
    for (PartitionEntry partition : home.layout().partitions()) {
      if (replicas.findLeader(partition.id()).isPresent()) {
        for (Region copy : gateway.directory().regions().keySet()) {
          if (!copy.equals(home.region())) {
            queries.add(new ComparisonQuery(home.region(), partition.id(), copy, Bytes.EMPTY));
          }
        }
      }
    }
    return queries;
  }

  /**
   * Compares rows for about two seconds.
   *
   * @return refused with {@code NOT_LEADER} or {@code NO_LEADER} if this node does not lead the
   *     partition
   */
  public CompletableFuture<Outcome<ComparedRows>> handle(ComparisonQuery query) {
    RegionEntry home = localNode.region();
    if (!query.home().equals(home.region())) {
      return invalid("home_region: this node is in " + home.region());
    }
    if (!home.layout().contains(query.partition())) {
      return invalid("partition: " + home.region() + " has no partition " + query.partition());
    }
    Optional<RegionEntry> copy = gateway.directory().region(query.copy());
    if (copy.isEmpty() || query.copy().equals(query.home())) {
      return invalid("copy_region: " + query.copy() + " is not another region of this cluster");
    }
    Optional<PartitionReplica> leader = replicas.findLeader(query.partition());
    if (leader.isEmpty()) {
      return refused(gateway.notLeader(query.partition()));
    }
    Optional<String> interruption =
        leader.get().splitPlan().isUnderWay(leader.get().metadata())
            ? Optional.of("the partition is being split or merged")
            : interruption(query);
    return interruption.isPresent()
        ? CompletableFuture.completedFuture(Outcome.done(ComparedRows.starved(interruption.get())))
        : threads.compare(() -> compareAsTask(query, home, copy.get(), leader.get()));
  }

  /** Sends a multi-master row to all other regions again. Completes when it is in the outbox. */
  public CompletableFuture<Outcome<ApplyResult.Acknowledged>> resend(StoredKey key) {
    Optional<TableSpec> table = gateway.directory().table(key.tableId());
    if (key.slot().isEmpty() || table.isEmpty() || table.get().placement().locality().isHomed()) {
      return invalid("key: it is not in a multi-master table");
    }
    if (!canResend.getAsBoolean()) {
      return refused(
          Refusal.of(
              RefusalCode.NOT_READY,
              "servers of 0.1.0 can't take the row; run 'isochrone upgrade finalize' or,"
                  + " without controllers, configure limits of the outbox"));
    }
    int partition = localNode.region().layout().owner(key.slot().get()).id();
    Optional<PartitionReplica> leader = replicas.findLeader(partition);
    return leader.isPresent()
        ? leader.get().propose(new OutboxCommand.Resend(key))
        : refused(gateway.notLeader(partition));
  }

  /** Why the copies get no changes now, if that is known here. */
  private Optional<String> interruption(ComparisonQuery query) {
    for (Region region : List.of(query.home(), query.copy())) {
      if (gateway.directory().departure(region).isPresent()) {
        return Optional.of(region + " is leaving the cluster");
      } else if (gateway.directory().overrides().versions().isFailedOver(region)) {
        return Optional.of(region + " was failed over, and its late writes are not settled yet");
      }
    }
    return links.apply(query.partition()).stream()
        .filter(link -> link.peer().equals(query.copy()))
        .filter(link -> link.state() == LinkState.PAUSED || link.state() == LinkState.PARKED)
        .map(link -> "the link is " + link.state().name().toLowerCase(Locale.ROOT) + reason(link))
        .findAny();
  }

  private static String reason(ReplicaStatus.Link link) {
    return link.why().isEmpty() ? "" : ": " + link.why();
  }

  /** Compares one page, as part of a task of long work that ends with the last page. */
  private Outcome<ComparedRows> compareAsTask(
      ComparisonQuery query, RegionEntry home, RegionEntry copy, PartitionReplica replica) {
    LongWork.Task task =
        work.resume(
            "comparison of partition %s with %s".formatted(query.partition(), query.copy()),
            "rows");
    Outcome<ComparedRows> outcome = compare(query, home, copy, replica, task);
    Optional<ComparedRows> page = outcome.toOptional();
    page.ifPresent(compared -> task.add(compared.rows()));
    if (page.filter(compared -> !compared.next().isEmpty()).isEmpty()) {
      task.close();
    }
    return outcome;
  }

  /**
   * Compares from the key {@code query.page()} on, span by span. A span has the rows of one table
   * whose copies are in one partition of the other region. The result has one of three forms:
   *
   * <ul>
   *   <li>The time is up, or enough differences are found. It has the key at which to continue.
   *   <li>The copies are too far behind, or unreachable. It is starved, says why, and has no next
   *       key.
   *   <li>All spans are compared. It has neither a reason nor a next key.
   * </ul>
   */
  private Outcome<ComparedRows> compare(
      ComparisonQuery query,
      RegionEntry home,
      RegionEntry copy,
      PartitionReplica replica,
      LongWork.Task task) {
    Directory directory = gateway.directory();
    RowScope scope = RowScope.of(directory, new OriginPartition(home.origin(), query.partition()));
    TimeLimit due = TimeLimit.in(WORK, gateway.ticker());
    CopyComparison comparison =
        new CopyComparison(
            new StoredRows(replica.store(), scope),
            () -> {
              task.giveWay(); // The comparison asks between its steps.
              return due.isExpired() || threads.isClosed();
            });
    PartitionEntry partition = home.layout().partition(query.partition());
    List<CopySpan> spans = CopySpan.all(directory, home.region(), partition, copy);
    try {
      for (CopySpan next : spans) {
        SlotSpan span = next.span().atOrAbove(query.page());
        if (span.keys().isEmpty()) {
          continue; // Compared before.
        }
        Optional<Bytes> position =
            comparison.isEnough()
                ? Optional.of(span.keys().from())
                : comparison.compare(span, copies.find(copy, next.partition(), scope));
        if (position.isPresent() || comparison.staleFrontier().isPresent()) {
          return Outcome.done(
              result(
                  comparison,
                  comparison.staleFrontier().map(ComparisonHandler::describe).orElse(""),
                  position.orElse(Bytes.EMPTY)));
        }
      }
      return Outcome.done(result(comparison, "", Bytes.EMPTY));
    } catch (RefusedException e) {
      // Only the copies can be unreachable, because this node reads its own rows without a server
      // in between. That makes the result starved.
      return e.refusal().code() == RefusalCode.HOME_UNREACHABLE
          ? Outcome.done(result(comparison, e.refusal().message(), Bytes.EMPTY))
          : Outcome.refused(e.refusal());
    }
  }

  private static ComparedRows result(CopyComparison comparison, String starved, Bytes next) {
    return new ComparedRows(starved, comparison.rows(), comparison.differences(), next);
  }

  private static String describe(HlcTimestamp staleFrontier) {
    return staleFrontier.equals(HlcTimestamp.MIN)
        ? "it has not received the partition's changes yet"
        : "it has received changes only up to " + Instant.ofEpochMilli(staleFrontier.millis());
  }

  private static <T> CompletableFuture<Outcome<T>> invalid(String message) {
    return refused(Refusal.of(RefusalCode.INVALID_REQUEST, message));
  }
}
