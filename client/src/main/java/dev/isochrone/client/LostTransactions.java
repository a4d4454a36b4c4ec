package dev.isochrone.client;

import dev.isochrone.api.v1.ListLostRequest;
import dev.isochrone.api.v1.LostTransactionsGrpc;
import dev.isochrone.api.v1.SettleLostAnswer;
import dev.isochrone.api.v1.SettleLostRequest;
import dev.isochrone.api.v1.ShowLostRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.conflict.LostTransaction;
import dev.isochrone.wire.conflict.LostWire;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lists, replays and drops the transactions that failovers have lost. All calls are safe to repeat.
 * Thread-safe.
 */
public final class LostTransactions {
  private static final long RETRY_MILLIS = 200;

  private final IsochroneClient client;

  LostTransactions(IsochroneClient client) {
    this.client = client;
  }

  /**
   * Returns the next transactions after an id, or the oldest ones after "". Empty at the end.
   *
   * @param withSettled whether to include those that were already replayed or dropped
   */
  public List<LostTransaction> list(String after, boolean withSettled)
      throws RefusedException, InterruptedException {
    var request = ListLostRequest.newBuilder().setAfter(after).setWithSettled(withSettled).build();
    return LostWire.fromProto(ask(LostTransactionsGrpc.getListMethod(), request))
        .orThrow()
        .transactions();
  }

  /** A transaction with all its rows. The page is empty if the id is unknown. */
  public LostTransaction.Page show(String id) throws RefusedException, InterruptedException {
    List<LostTransaction.Row> rows = new ArrayList<>();
    while (true) {
      var request = ShowLostRequest.newBuilder().setId(id).setSkip(rows.size()).build();
      var page = LostWire.fromProto(ask(LostTransactionsGrpc.getShowMethod(), request)).orThrow();
      if (!rows.addAll(page.rows())) {
        return new LostTransaction.Page(page.transactions(), rows);
      }
    }
  }

  /**
   * Replays or drops a transaction. Returns false if the id is unknown.
   *
   * @param isPartial whether to replay it even if rows are missing or can't return
   */
  public boolean settle(String id, Settlement settlement, boolean isPartial)
      throws RefusedException, InterruptedException {
    var request = order(settlement, isPartial).setId(id).build();
    return ask(LostTransactionsGrpc.getSettleMethod(), request).getSettled() > 0;
  }

  /**
   * Like {@code settle}, for all transactions, the oldest first. It skips those that are refused.
   */
  public LostTransaction.Settled settleAll(Settlement settlement, boolean isPartial)
      throws RefusedException, InterruptedException {
    SortedMap<String, String> skipped = new TreeMap<>();
    int count = 0;
    String next = "";
    do {
      var request = order(settlement, isPartial).setAllAfter(next).build();
      SettleLostAnswer answer = ask(LostTransactionsGrpc.getSettleMethod(), request);
      count += answer.getSettled();
      skipped.putAll(answer.getSkippedMap());
      next = answer.getNext();
    } while (!next.isEmpty());
    return new LostTransaction.Settled(count, skipped, next);
  }

  private static SettleLostRequest.Builder order(Settlement how, boolean isPartial) {
    return SettleLostRequest.newBuilder().setSettlementValue(how.number()).setPartial(isPartial);
  }

  /**
   * Asks the nodes in turn, those of the client's region first. Other regions follow, because
   * residency may keep the rows out of this one. A node that has got the request may use the whole
   * timeout.
   */
  private <Q, A> A ask(MethodDescriptor<Q, A> method, Q request)
      throws RefusedException, InterruptedException {
    List<NodeEntry> nodes = new ArrayList<>(client.nodes(client.region()::equals));
    nodes.addAll(client.nodes(region -> !region.equals(client.region())));
    TimeLimit deadline = client.newDeadline();
    while (true) {
      try {
        AnyServerCall<Q, A, A> call = client.failoverCall(method, request, Outcome::done, deadline);
        return IsochroneClient.join(call.sendOnce(IsochroneClient.addresses(nodes)));
      } catch (RefusedException e) {
        if (e.refusal().kind() != RefusalKind.LATER
            || deadline.remaining().toMillis() < 10 * RETRY_MILLIS) {
          throw e;
        }
      }
      IsochroneClient.pause(RETRY_MILLIS);
    }
  }
}
