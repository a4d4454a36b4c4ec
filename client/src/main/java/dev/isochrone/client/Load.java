package dev.isochrone.client;

import dev.isochrone.api.v1.LoadAnswer;
import dev.isochrone.api.v1.LoadRequest;
import dev.isochrone.api.v1.LoadsGrpc;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.grpc.Address;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Replaces all rows of some tables at once. The rows go to hidden tables, and the old tables take
 * no writes meanwhile. Closing rolls back what is not committed.
 *
 * <pre>{@code
 * try (Load load = client.load("cities")) {
 *   client.table(load.hiddenTable("cities")).put("FR/2996944", lyon);
 *   load.commit();
 * }
 * }</pre>
 *
 * <p>The client renews the load until it is closed. Not thread-safe, but any threads may write the
 * hidden tables.
 */
public final class Load implements AutoCloseable {
  private static final long RENEW_SECONDS = 10;
  private static final long POLL_MILLIS = 200;
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(5);

  private final IsochroneClient client;
  private final Dispatcher dispatcher;
  private final LoadRequest request;
  private final Future<?> renewals;
  private List<String> hidden = List.of();
  private boolean hasEnded;

  private Load(IsochroneClient client, Dispatcher dispatcher, LoadRequest request) {
    this.client = client;
    this.dispatcher = dispatcher;
    this.request = request;
    Runnable renew =
        () -> {
          var unused =
              client
                  .failoverCall(
                      LoadsGrpc.getRenewMethod(), request, Outcome::done, client.newDeadline())
                  .send(dispatcher.directories().servers());
        };
    this.renewals =
        dispatcher
            .channels()
            .eventLoop()
            .scheduleWithFixedDelay(renew, RENEW_SECONDS, RENEW_SECONDS, TimeUnit.SECONDS);
  }

  static Load begin(IsochroneClient client, Dispatcher dispatcher, List<String> tables)
      throws RefusedException, InterruptedException {
    LoadRequest.Builder request = LoadRequest.newBuilder().setLoad(client.nextRequestId());
    for (String name : tables) {
      TableName table = client.table(name).name();
      request.addTableBuilder().setName(table.toString()).setId(client.findTable(table).id());
    }
    Load load = new Load(client, dispatcher, request.build());
    try {
      load.hidden = load.step(LoadsGrpc.getBeginMethod()).getHiddenTableList();
      client.awaitDirectory(known ->
          load.hidden.stream()
              .map(TableName::parse)
              .allMatch(name -> known.table(name).isPresent()));
      return load;
    } catch (RefusedException | InterruptedException | RuntimeException e) {
      load.close();
      throw e;
    }
  }

  /**
   * The name of the hidden table that takes the new rows of a table.
   *
   * @throws IllegalArgumentException the load does not have this table
   */
  public String hiddenTable(String table) {
    List<String> names =
        request.getTableList().stream().map(LoadRequest.OldTable::getName).toList();
    int index = names.indexOf(TableName.parse(table).toString());
    if (index < 0) {
      throw new IllegalArgumentException("the load has the tables " + names + ", not " + table);
    }
    return hidden.get(index);
  }

  /**
   * Waits until all regions have the rows that were acknowledged, and then replaces the tables.
   *
   * @throws RefusedException {@code OUTCOME_UNKNOWN} if the load may have committed. After any
   *     other refusal, the old tables stay
   */
  public void commit() throws RefusedException, InterruptedException {
    LoadAnswer unused = step(LoadsGrpc.getPrepareMethod());
    try {
      unused = repeat(LoadsGrpc.getCommitMethod(), client.newDeadline());
    } catch (RefusedException e) {
      // An attempt to commit may still be on its way. The rollback settles this: its answer says
      // whether the load has committed. If the rollback is refused too, the outcome is unknown,
      // unless the commit was refused with TRANSACTION_ENDED, which says that the load was rolled
      // back. If the answer says "committed", this method succeeds despite the refusal.
      Outcome<LoadAnswer> ended = rollBack();
      if (ended instanceof Outcome.Refused<LoadAnswer>
          && e.refusal().code() != RefusalCode.TRANSACTION_ENDED) {
        throw Refusal.of(
                RefusalCode.OUTCOME_UNKNOWN,
                "the load may have committed: " + e.refusal().message())
            .asException();
      } else if (ended.toOptional().filter(LoadAnswer::getCommitted).isEmpty()) {
        throw e;
      }
    }
    hasEnded = true;
    renewals.cancel(/* mayInterruptIfRunning= */ false);
    client.awaitDirectory(known ->
        hidden.stream().map(TableName::parse).allMatch(name -> known.table(name).isEmpty()));
  }

  /**
   * Sends a step of the load, and waits until all regions obey it. The answers to renewals tell
   * what the load still waits for.
   */
  private LoadAnswer step(MethodDescriptor<LoadRequest, LoadAnswer> method)
      throws RefusedException, InterruptedException {
    TimeLimit deadline = client.newDeadline();
    LoadAnswer unused = repeat(method, deadline);
    return repeat(LoadsGrpc.getRenewMethod(), deadline);
  }

  /**
   * Repeats a call until it succeeds, and the load waits for nothing. An answer that names
   * something to wait for counts as {@code REGION_BUSY}. After that and after {@code LOCKED}, which
   * are the same at every node, it asks the same node again; after other refusals, the next node.
   * It gives up at the deadline, or after a refusal of the kind {@code NEVER}.
   */
  private LoadAnswer repeat(MethodDescriptor<LoadRequest, LoadAnswer> method, TimeLimit deadline)
      throws RefusedException, InterruptedException {
    List<Address> servers = dispatcher.directories().servers();
    for (int next = 0; ; ) {
      try {
        return IsochroneClient.join(
            client
                .failoverCall(
                    method, request, Load::unlessWaiting, dispatcher.deadlineAfter(ATTEMPT_MAX))
                .send(List.of(servers.get(next))));
      } catch (RefusedException e) {
        Refusal refusal = e.refusal();
        if (refusal.kind() == RefusalKind.NEVER || deadline.isExpired()) {
          throw e;
        } else if (refusal.code() != RefusalCode.REGION_BUSY
            && refusal.code() != RefusalCode.LOCKED) {
          next = (next + 1) % servers.size(); // Those two are the same at every node.
        }
      }
      IsochroneClient.pause(POLL_MILLIS);
    }
  }

  private static Outcome<LoadAnswer> unlessWaiting(LoadAnswer answer) {
    return answer.getWaitsFor().isEmpty()
        ? Outcome.done(answer)
        : Outcome.refused(
            Refusal.later(RefusalCode.REGION_BUSY, answer.getWaitsFor(), Duration.ZERO));
  }

  private Outcome<LoadAnswer> rollBack() {
    hasEnded = true;
    renewals.cancel(/* mayInterruptIfRunning= */ false);
    try {
      return Outcome.done(client.askAnyNode(LoadsGrpc.getRollBackMethod(), request, Outcome::done));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    }
  }

  /** Rolls the load back, unless it has ended. If no node answers, that happens after a minute. */
  @Override
  public void close() {
    if (!hasEnded) {
      var unused = rollBack();
    }
  }
}
