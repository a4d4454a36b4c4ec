package dev.isochrone.zone.sql.grpc;

import com.google.common.base.Suppliers;
import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.StoreContext;
import dev.isochrone.zone.sql.Waiter;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leaders for the calls of one erasure, and repeats the calls that they refuse. Methods
 * block, and throw {@code SqlException}. Not thread-safe.
 */
final class ErasureLeaders {
  /**
   * The time for one attempt of a call. It is long, because a page of deleted rows may have to read
   * the table's whole history. Pings find a silent node sooner, and a node bounds its own waits.
   */
  private static final Duration ATTEMPT_MAX = Duration.ofMinutes(5);

  /** For how long calls are repeated after the first refusal. */
  private static final Duration ATTEMPTS_MAX = Duration.ofSeconds(30);

  private static final int CALLS_IN_FLIGHT_MAX = 16;

  private final StoreContext context;
  private final NodeParts node;
  private final Waiter waiter;
  private final LongWork.Task task;

  /** For each list of candidates, the position of the node that has answered last. */
  private final Map<List<NodeEntry>, Integer> lastTurns = new ConcurrentHashMap<>();

  /** A request that one of these nodes answers. */
  record Request<Q>(List<NodeEntry> nodes, Q message) {}

  ErasureLeaders(StoreContext context, Waiter waiter, LongWork.Task task) {
    this.task = task;
    this.context = context;
    this.node = context.node();
    this.waiter = waiter;
  }

  /**
   * The homes of a range, as far as they lie in this node's residency domain. With residency by
   * home, this region may hold only the rows whose home is in its own domain, so the other homes
   * are left out.
   */
  List<Region> homesOf(TableSpec table, ScanRange range) {
    Directory directory = context.gateway().directory();
    return context.homes(table, range).stream()
        .filter(home -> directory.mayHold(table, home, node.config().region()))
        .toList();
  }

  List<NodeEntry> nodesOf(Region region) {
    return List.copyOf(new Routes(context.gateway().directory()).region(region).nodes().values());
  }

  /** A request for a leader in a region. */
  <Q> Request<Q> in(Region region, Q message) {
    return new Request<>(nodesOf(region), message);
  }

  <Q, A> A ask(Region region, MethodDescriptor<Q, A> method, Q message) {
    return await(List.of(new Call<>(method, in(region, message)))).get(0);
  }

  /**
   * The answers to many requests, lazily and in any order. It sends several requests at once.
   *
   * @param next the message that continues after an answer, if there is more to do
   */
  <Q, A> Iterator<A> askAll(
      MethodDescriptor<Q, A> method,
      List<Request<Q>> requests,
      BiFunction<Q, A, Optional<Q>> next) {
    Deque<Request<Q>> due = new ArrayDeque<>(requests);
    return Iterators.concat(
        new AbstractIterator<Iterator<A>>() {
          @Override
          protected @Nullable Iterator<A> computeNext() {
            return due.isEmpty() ? endOfData() : askSome(method, due, next).iterator();
          }
        });
  }

  private <Q, A> List<A> askSome(
      MethodDescriptor<Q, A> method, Deque<Request<Q>> due, BiFunction<Q, A, Optional<Q>> next) {
    List<Call<Q, A>> calls = new ArrayList<>();
    while (!due.isEmpty() && calls.size() < CALLS_IN_FLIGHT_MAX) {
      calls.add(new Call<>(method, due.remove()));
    }
    List<A> answers = await(calls);
    for (int i = 0; i < calls.size(); i++) {
      Request<Q> sent = calls.get(i).request;
      next.apply(sent.message, answers.get(i))
          .ifPresent(message -> due.add(new Request<>(sent.nodes, message)));
    }
    return answers;
  }

  /**
   * Runs the calls at once, and repeats the refused ones until all have an answer. It first rests
   * if the node is busy with other requests.
   */
  private <Q, A> List<A> await(List<Call<Q, A>> calls) {
    task.giveWay();
    waiter.checkCancelled().run();
    // The time for repetitions begins at the first refusal, which can come after minutes: the limit
    // is created at its first use. Every refusal that is not permanent is repeated until then.
    Supplier<TimeLimit> repetitions =
        Suppliers.memoize(() -> TimeLimit.in(ATTEMPTS_MAX, node.ticker()));
    return SqlErrors.valueOf(
        waiter.repeat(
            TimeLimit.in(ATTEMPT_MAX.plus(ATTEMPTS_MAX), node.ticker()),
            refusal -> refusal.kind() != RefusalKind.NEVER && !repetitions.get().isExpired(),
            deadline -> Step.all(calls.stream().map(Call::attempt)).future()));
  }

  /**
   * One request with its attempts. After a refusal it moves on to the leader that the refusal
   * names, or else to the next node, and so finds the leader. {@code turn} selects the node. Once
   * the call has an answer, further attempts return it without sending anything.
   */
  private final class Call<Q, A> {
    final MethodDescriptor<Q, A> method;
    final Request<Q> request;
    final List<NodeEntry> nodes;
    volatile int turn;
    volatile @Nullable A answer;

    Call(MethodDescriptor<Q, A> method, Request<Q> request) {
      this.method = method;
      this.request = request;
      this.nodes = request.nodes;
      this.turn = lastTurns.getOrDefault(nodes, 0);
    }

    Step<A> attempt() {
      A known = answer;
      if (known != null) {
        return Step.done(known);
      }
      List<Address> target = List.of(Address.of(nodes.get(turn % nodes.size()).internal()));
      var client = new ControllerClient(node.channels(), target, ATTEMPT_MAX);
      return new Step<>(client.callAny(method, request.message))
          .handle(this::onAnswer, this::onRefusal);
    }

    Step<A> onAnswer(A value) {
      answer = value;
      lastTurns.put(nodes, turn);
      return Step.done(value);
    }

    Step<A> onRefusal(Refusal refusal) {
      int leader =
          Iterables.indexOf(nodes, each -> refusal.endpoint().equals(Optional.of(each.client())));
      int next = turn + 1;
      turn = leader < 0 ? next : leader;
      return Step.refused(refusal);
    }
  }
}
