package dev.isochrone.region.nodes;

import static dev.isochrone.server.directory.SlotChanges.count;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.server.directory.SlotChanges;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a partition end its prepared transactions before a split or merge takes slots from it. That
 * partition is the <b>giver</b>. Once the directory has changed, the rows of these slots are
 * unavailable until those transactions have ended, which can take long if one is in doubt. So the
 * controller first asks the giver to pause new prepares, and refuses the command unless none is
 * left.
 *
 * <p>A split or merge begins with a phase of preparation, its <b>copy</b>, in which the giver still
 * serves the slots. The same check precedes that phase. Otherwise the copy could begin, and then
 * wait for a transaction in doubt, and other moves in the region would wait behind it. Thread-safe.
 */
record SlotHandover(SplitCalls calls) {
  /** Completes empty when the command may be proposed; at once if it takes no slots. */
  CompletableFuture<Optional<Refusal>> prepare(
      ClusterId cluster, RegionDirectoryState state, RegionDirectoryCommand command) {
    RegionDirectoryState next = state.apply(command).state();
    Optional<PartitionEntry> giver =
        state
            .layout()
            .flatMap(before ->
                findGiver(before, next.layout().orElseThrow())
                    .or(() -> findLaterGiver(state, next).map(before::partition)));
    return giver.isEmpty()
        ? completedFuture(Optional.empty())
        : pause(cluster, state.entry().orElseThrow(), giver.get());
  }

  private static Optional<PartitionEntry> findGiver(Layout before, Layout after) {
    return before.partitions().stream()
        .filter(each -> count(after.partition(each.id()).slots()) < count(each.slots()))
        .findFirst();
  }

  /**
   * The partition that will give slots away later, although this command does not change the layout
   * yet. That is the giver of a copy that the command begins. It can also be a partition whose log
   * the command begins to move to other nodes, if that partition merges when the move ends.
   */
  private static Optional<Integer> findLaterGiver(
      RegionDirectoryState before, RegionDirectoryState after) {
    Optional<Integer> copied =
        SlotChanges.findCopy(after.moves())
            .filter(any -> SlotChanges.findCopy(before.moves()).isEmpty())
            .map(Move.Transfer::giver);
    return copied.or(() ->
        after.moves().entrySet().stream()
            .filter(move -> move.getValue().isForMerge())
            .map(Map.Entry::getKey)
            .filter(log -> !before.moves().containsKey(log))
            .findFirst());
  }

  /**
   * Asks all replicas to pause, because any of them may lead next. Only the leader can succeed, so
   * the first success completes the result. If all refuse, so does the result.
   */
  private CompletableFuture<Optional<Refusal>> pause(
      ClusterId cluster, RegionEntry region, PartitionEntry giver) {
    List<CompletableFuture<Optional<Refusal>>> answers =
        region.nodes().values().stream()
            .filter(node -> region.hosts(giver.log()).contains(node.id()))
            .map(node -> calls.pausePrepares(cluster, node, giver.id()))
            .toList();
    CompletableFuture<Optional<Refusal>> result = new CompletableFuture<>();
    for (CompletableFuture<Optional<Refusal>> answer : answers) {
      var _ = answer.thenApply(refusal -> refusal.isEmpty() && result.complete(refusal));
    }
    var _ =
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
            .thenRun(() -> result.complete(summarize(giver, answers)));
    return result;
  }

  private static Optional<Refusal> summarize(
      PartitionEntry giver, List<CompletableFuture<Optional<Refusal>>> answers) {
    List<Refusal> refusals = answers.stream().flatMap(each -> each.join().stream()).toList();
    if (refusals.size() < answers.size()) {
      return Optional.empty();
    }
    String cause =
        refusals.stream()
            .filter(refusal -> refusal.code() != RefusalCode.NO_LEADER)
            .map(Refusal::message)
            .distinct()
            .reduce((first, second) -> first + "; " + second)
            .orElse("it has no leader");
    return Optional.of(
        Refusal.later(
            RefusalCode.NOT_READY,
            "partition %s can't give its slots away now: %s".formatted(giver.id(), cause),
            Duration.ofSeconds(1)));
  }
}
