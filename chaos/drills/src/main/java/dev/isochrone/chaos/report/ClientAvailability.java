package dev.isochrone.chaos.report;

import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.result.Phase;
import dev.isochrone.chaos.result.RunRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * How well the clients of one region were served by one workload, until the workload ended.
 *
 * @param region the region of the clients; empty if it does not matter
 * @param workload the workload, which is the first part of the keys
 * @param longestWaitNanos the longest time for which clients requested one key without an answer:
 *     from the first request after an answer to the next answer. Unlike the time between two
 *     answers, it does not include time without requests
 * @param slowestNanos the longest duration of one operation, whatever its outcome
 */
public record ClientAvailability(
    String region,
    String workload,
    long answered,
    long refused,
    long unknown,
    long longestWaitNanos,
    long slowestNanos) {

  private record Clients(String region, String workload) {}

  private static final Comparator<Clients> ORDER =
      Comparator.comparing(Clients::region).thenComparing(Clients::workload);

  /**
   * Computes the values by region and workload. Operations of the settling phase are left out,
   * because they belong to the checks and not to the workload.
   */
  public static List<ClientAvailability> of(RunRecord run, History history) {
    long end =
        run.phases().stream()
            .filter(phase -> phase.kind() == Phase.Kind.SETTLING)
            .mapToLong(Phase::fromNanos)
            .min()
            .orElse(Long.MAX_VALUE);
    Map<Clients, List<Operation>> byClients =
        history.operations().stream()
            .filter(operation -> operation.invokedNanos() < end)
            .collect(
                Collectors.groupingBy(
                    operation ->
                        new Clients(operation.client().region(), workload(operation.key())),
                    () -> new TreeMap<>(ORDER),
                    Collectors.toList()));
    return byClients.entrySet().stream()
        .map(entry -> of(entry.getKey(), entry.getValue()))
        .toList();
  }

  private static String workload(String key) {
    int slash = key.indexOf('/');
    return slash < 0 ? key : key.substring(0, slash);
  }

  private static ClientAvailability of(Clients clients, List<Operation> operations) {
    long last = operations.stream().mapToLong(ClientAvailability::endNanos).max().orElseThrow();
    return new ClientAvailability(
        clients.region,
        clients.workload,
        operations.stream().filter(Operation::isAnswered).count(),
        operations.stream().filter(Operation::isRefused).count(),
        operations.stream().filter(Operation::isUnknown).count(),
        operations.stream().collect(Collectors.groupingBy(Operation::key)).values().stream()
            .mapToLong(ofOneKey -> longestWaitNanos(ofOneKey, last))
            .max()
            .orElseThrow(),
        operations.stream()
            .mapToLong(operation -> endNanos(operation) - operation.invokedNanos())
            .max()
            .orElseThrow());
  }

  private static long endNanos(Operation operation) {
    return operation.endedNanos().orElse(operation.invokedNanos());
  }

  /**
   * Returns the longest wait for an answer on one key. Goes backwards through the answers, because
   * an operation that ended later may have been invoked earlier.
   *
   * @param last the time at which an operation without an outcome counts as ended
   */
  private static long longestWaitNanos(List<Operation> ofOneKey, long last) {
    ToLongFunction<Operation> end = operation -> operation.endedNanos().orElse(last);
    List<Operation> latestFirst =
        ofOneKey.stream().sorted(Comparator.comparingLong(end).reversed()).toList();
    long longest = 0;
    long nextAnswer = end.applyAsLong(latestFirst.get(0));
    long firstRequest = Long.MAX_VALUE;
    for (Operation operation : latestFirst) {
      if (operation.isAnswered()) {
        long thisAnswer = end.applyAsLong(operation);
        longest = Math.max(longest, nextAnswer - Math.max(thisAnswer, firstRequest));
        nextAnswer = thisAnswer;
      }
      firstRequest = Math.min(firstRequest, operation.invokedNanos());
    }
    return Math.max(longest, nextAnswer - firstRequest);
  }

  public long operations() {
    return answered + refused + unknown;
  }
}
