package dev.isochrone.sql.session;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.dml.OnlyHome;
import dev.isochrone.sql.fragment.Outputs;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs a statement at another node if that saves round trips. The node of the connection, the
 * gateway, sends the statement's text, and a {@link ForwardedRun} at the other node runs and
 * commits it. The statement must be the only one of its transaction. There are two cases:
 *
 * <ul>
 *   <li>All rows of the statement have their home in one other region. Forwarding then takes one
 *       round trip, instead of one for each index, lock and step of the commit.
 *   <li>A short query of this region goes to the node that leads the region's partitions.
 * </ul>
 *
 * <p>The other node may <b>hand the statement back</b> without effect, for example because the
 * statement needs its session. The gateway then runs the statement itself. In the methods below,
 * the parameter {@code here} is that local run.
 */
record Forwarding(SessionContext context, Settings settings, TransactionBlocks transactions) {
  /**
   * Finds calls of functions that use the session. Keeping such a statement here only saves a round
   * trip, because the home would hand it back.
   */
  private static final Pattern USES_SESSION =
      Pattern.compile("(?i)\\b(pg_\\w+|set_config|setval|currval|lastval)\\s*\\(");

  /** Ends the gateway's own run, because the home has run the statement. */
  private static final class Answered extends RuntimeException {
    private final transient ForwardedStatement.Answer answer;

    Answered(ForwardedStatement.Answer answer) {
      super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
      this.answer = answer;
    }
  }

  /**
   * Runs a statement at another node if possible, or else here. It tries the statement's home
   * first, then the leader of this region, and then {@code here}. Each attempt either throws {@code
   * Answered}, which ends the others, or has had no effect. The caller must have announced the
   * statement with {@code TransactionBlocks.onQuery}.
   */
  Output run(
      Prepared prepared, @Nullable Object[] parameters, long rowsMax, Supplier<Output> here) {
    // A statement that only gets rows by their keys, once, needs just one round trip anyway.
    if (prepared.isOneRead() || !isAllowed() || prepared.parsed().statement() instanceof Control) {
      return here.get();
    }
    Supplier<Output> inRegion = () -> runInRegion(prepared, parameters, rowsMax, here);
    try {
      return context.store().canForward()
          ? runAtHome(prepared, parameters, rowsMax, inRegion)
          : inRegion.get();
    } catch (Answered done) {
      return accept(done.answer, prepared.columns().map(List::size).orElse(0));
    }
  }

  /**
   * Offers a short query to the node that leads this region's partitions. Runs the query here if it
   * does not qualify, or if that node does not answer it. A query qualifies if it is faster at that
   * node, its text is portable, and:
   *
   * <ul>
   *   <li>its plan's {@code travel}, which all sessions share, finds the attempt worthwhile: the
   *       query looks up rows with several requests, has no side effects, and was not handed back
   *       in the last 10 seconds;
   *   <li>it reads strongly. Neither the transaction ({@code readsPresent}) nor the option {@code
   *       consistency} of its tables ({@code tableLevel}) chooses a weaker read.
   * </ul>
   */
  private Output runInRegion(
      Prepared prepared, @Nullable Object[] parameters, long rowsMax, Supplier<Output> here) {
    Store store = context.store();
    if (prepared.travel().isWorthTrying()
        && isFasterAtLeader(store.leaders())
        && transactions.readsPresent(/* isWrite= */ false)
        && prepared.command().tableLevel(store).isEmpty()
        && isPortable(prepared)) {
      send(store.region(), prepared, parameters, rowsMax);
      // `send` has not thrown, so the leader has not answered the query.
      prepared.travel().onHandedBack(context.engine().ticker());
    }
    return here.get();
  }

  /**
   * Whether one other node leads all partitions, and this node would have to ask it for each read.
   * With {@code FOLLOWED}, this node's own replicas can serve the reads of READ COMMITTED.
   */
  private boolean isFasterAtLeader(Store.Leaders leaders) {
    return leaders == Store.Leaders.ON_ONE_NODE
        || (leaders == Store.Leaders.FOLLOWED && !transactions.isReadCommitted());
  }

  /**
   * Sends the statement to its only home, if it has one: the one other region that has all that the
   * statement needs. If the plan does not tell the home, the statement begins here, and a listener
   * sends it once a search for its rows points to another region. If the home runs it, {@code
   * Answered} is thrown out of the middle of the local run, and {@code accept} rolls that run back.
   * Otherwise the local run just goes on.
   *
   * <p>{@code EXPLAIN} is never sent, but a plain one gets a line about forwarding.
   */
  private Output runAtHome(
      Prepared prepared, @Nullable Object[] parameters, long rowsMax, Supplier<Output> here) {
    Execution run = new Execution(context, parameters, 0);
    OnlyHome only = new OnlyHome(prepared.command(), run);
    if (prepared.parsed().statement() instanceof Statement.Explain explain) {
      return (explain.isAnalyze() || explain.isJson() || !isPortable(prepared))
          ? here.get()
          : explain(only, here.get());
    }
    try {
      Optional<Region> planned = only.ofPlan();
      if (planned.isEmpty()) {
        context.setHomeListener(home -> {
          if (isPortable(prepared) && only.followsRowsTo(home)) {
            send(home, prepared, parameters, rowsMax);
          }
        });
      } else if (isPortable(prepared)) {
        drawIds(only.idCalls(), run);
        send(planned.get(), prepared, parameters, rowsMax);
      }
      return here.get();
    } finally {
      context.setHomeListener(home -> {});
      context.drawnIds().clear();
    }
  }

  /**
   * Whether the transaction and the session allow forwarding. The settings must allow work at other
   * nodes, and requests to other regions. A session with session-level locks stays here, because
   * its commit must check that it still has them. So does a session with temporary objects, which
   * exist only at this node.
   */
  private boolean isAllowed() {
    return transactions.isAlone()
        && settings.reach().pushesDown()
        && !settings.reach().isLocal()
        && !context.locks().hasSessionLocks()
        && Temporary.namespaceIn(context.schema()).isEmpty();
  }

  /** Whether the statement's text is short enough to send, and seems not to use the session. */
  private static boolean isPortable(Prepared prepared) {
    return prepared.parsed().text().length() < ForwardedStatement.BYTES_MAX
        && !USES_SESSION.matcher(prepared.parsed().text()).find();
  }

  /**
   * Evaluates the {@code nextval} calls of an insert here, so that the ids can travel with the
   * statement. The ids of a session ascend only if they all come from its own node.
   */
  private void drawIds(List<Scalar.Call> calls, Execution run) {
    Map<Integer, Long> before = Map.copyOf(context.currentValues());
    ListMultimap<Integer, Long> ids = ArrayListMultimap.create();
    for (Scalar.Call call : calls) {
      if (call.operands().get(0).evaluate(run) instanceof Long oid) {
        ids.put(oid.intValue(), (Long) requireNonNull(call.evaluate(run)));
      }
    }
    context.drawnIds().putAll(ids);
    // Restores currval: a drawn id becomes current only when the statement uses it.
    context.currentValues().clear();
    context.currentValues().putAll(before);
  }

  /**
   * Sends the statement, and throws {@code Answered} if the other node has run it. Returns only if
   * the statement has had no effect, because it was not sent or was handed back.
   */
  private void send(Region home, Prepared prepared, @Nullable Object[] parameters, long rowsMax) {
    String text = prepared.parsed().text();
    Bytes statement =
        new ForwardedStatement(
                text,
                Lists.transform(prepared.command().parameterTypes(), type -> (long) type.oid()),
                Arrays.asList(parameters),
                ForwardedStatement.resultOids(prepared),
                rowsMax,
                context.schema().database().name(),
                settings.user(),
                settings.toForward(text + context.authority().policyTexts()),
                context.transactionStart(),
                context.statementStart(),
                Multimaps.asMap(context.drawnIds()))
            .encode();
    if (statement.length() > ForwardedStatement.BYTES_MAX) {
      return;
    }
    context.checkCancelled();
    Optional<Bytes> answer =
        context
            .store()
            .forward(home, statement, prepared.command().isWrite(), context::checkCancelled);
    // An empty Optional means that nothing was sent, and an answer of no bytes that the statement
    // was handed back. If a write gets no answer at all, `forward` has thrown SQLSTATE 40003, so
    // the write does not run a second time here.
    if (answer.isPresent()) {
      if (!home.equals(context.store().region())) {
        transactions.onRoundTrip();
      }
      if (answer.get().length() > 0) {
        throw new Answered(ForwardedStatement.Answer.decode(answer.get()));
      }
    }
    context.checkCancelled();
  }

  /** Rolls back what the statement has done here, and takes over the other node's result. */
  private Output accept(ForwardedStatement.Answer answer, int width) {
    context.onRunElsewhere();
    transactions.discardWork();
    context.currentValues().putAll(answer.currentValues());
    List<@Nullable Object[]> rows =
        Lists.newArrayList(Outputs.read(Iterators.singletonIterator(answer.output()), width));
    return new Output(rows.iterator(), returned -> answer.tag());
  }

  /** Appends a line to a plan that says where the statement would be forwarded, if anywhere. */
  private static Output explain(OnlyHome only, Output plan) {
    List<@Nullable Object[]> lines = Lists.newArrayList(plan.rows());
    only.ofPlan()
        .map(Region::name)
        .or(() ->
            only.homesOfRows().stream()
                .map(Region::name)
                .reduce((a, b) -> a + " or " + b)
                .map(homes -> homes + " if its rows are there"))
        .ifPresent(where ->
            lines.add(
                new Object[] {
                  "Forwarded to "
                      + where
                      + ": 1 round trip; the above adds to it if it is handed back"
                }));
    return new Output(lines.iterator(), plan.tag());
  }
}
