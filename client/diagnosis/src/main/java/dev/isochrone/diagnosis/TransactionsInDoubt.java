package dev.isochrone.diagnosis;

import dev.isochrone.client.IsochroneClient;
import dev.isochrone.wire.TransactionStatus;
import dev.isochrone.wire.cluster.NodeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reports the transactions whose rows stay locked because their outcome can't be learned. */
public final class TransactionsInDoubt {
  private TransactionsInDoubt() {}

  /**
   * Asks the nodes that have responded, and returns one problem for each node with such
   * transactions.
   */
  public static List<Problem> request(IsochroneClient client, StatusResponses responses) {
    List<Problem> problems = new ArrayList<>();
    client
        .transactions(node -> responses.find(node).isPresent())
        .forEach((node, answer) ->
            answer
                .toOptional()
                .flatMap(all -> of(responses.find(node).orElseThrow(), all))
                .ifPresent(problems::add));
    return problems;
  }

  static Optional<Problem> of(NodeStatus node, List<TransactionStatus> transactions) {
    List<TransactionStatus> inDoubt =
        transactions.stream().filter(TransactionStatus::isInDoubt).toList();
    String others = inDoubt.size() == 1 ? " is" : " and " + (inDoubt.size() - 1) + " more are";
    return inDoubt.stream()
        .max(Comparator.comparing(TransactionStatus::age))
        .map(oldest ->
            new Problem(
                Problem.Kind.TRANSACTION_IN_DOUBT,
                node.node().name(),
                "transaction %s%s in doubt at %s, so rows stay locked: %s"
                    .formatted(oldest.id(), others, node.node(), oldest.reason()),
                Optional.of(StatusResponses.timeBefore(node, oldest.age())),
                "bring back the region that has the outcome, or fail it over; the transaction"
                    + " then ends by itself. 'isochrone transactions' lists all"));
  }
}
