package dev.isochrone.chaos.workload;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.TransactionFigures;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks that the commits of a workload have ended on all nodes. */
final class LeftTransactions {
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  private LeftTransactions() {}

  /** Waits for the commits that are under way now. Other users of the cluster may begin more. */
  static CheckResult check(WorkloadContext context) throws RefusedException {
    Region region = context.remainingRegions().get(0);
    context.refreshDirectory(region);
    IsochroneClient client = context.client(region);
    TimeLimit deadline = TimeLimit.in(WAIT_MAX, Ticker.system());
    SortedMap<String, String> left = committing(client);
    while (!left.isEmpty() && !deadline.isExpired()) {
      Uninterruptibles.sleepUninterruptibly(INTERVAL);
      left.keySet().retainAll(committing(client).keySet());
    }
    return context.checkResult(
        "no transaction is left in doubt",
        Verdict.of(
            Violation.NO_ENDING,
            context.name(),
            Optional.of("these have not ended: " + left).filter(problem -> !left.isEmpty()),
            Figures.NONE.with(TransactionFigures.IN_DOUBT, left.size())));
  }

  /**
   * Returns the state of each transaction that is committing, by its id. A node that does not
   * answer counts as one such transaction.
   */
  private static SortedMap<String, String> committing(IsochroneClient client) {
    SortedMap<String, String> states = new TreeMap<>();
    client
        .transactions(node -> true)
        .forEach((node, answer) -> {
          if (answer instanceof Outcome.Refused<?> refused) {
            states.put("any of " + node, refused.refusal().message());
          }
          answer.toOptional().orElse(List.of()).stream()
              .filter(each -> !each.state().equals("open"))
              .forEach(each ->
                  states.put(each.id(), each.state() + " at " + node + " " + each.reason()));
        });
    return states;
  }
}
