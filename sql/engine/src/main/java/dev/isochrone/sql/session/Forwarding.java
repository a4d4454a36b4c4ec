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
 * Sends a statement that is its own transaction to its only home, where a {@link ForwardedRun} runs
 * it. That takes one round trip, instead of one for each index, lock and step of the commit. A
 * short query of this region goes to the node that leads its partitions.
 */
record Forwarding(SessionContext context, Settings settings, TransactionBlocks transactions) {
  /** Only saves a round trip: the home hands back whatever uses the session. */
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

  /** Runs an announced statement at its only home, or else here. */
  Output run(
      Prepared prepared, @Nullable Object[] parameters, long rowsMax, Supplier<Output> here) {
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

  private Output runInRegion(
      Prepared prepared, @Nullable Object[] parameters, long rowsMax, Supplier<Output> here) {
    Store store = context.store();
    if (prepared.travel().isWorthTrying()
        && isFasterAtLeader(store.leaders())
        && transactions.readsPresent(/* isWrite= */ false)
        && prepared.command().tableLevel(store).isEmpty()
        && isPortable(prepared)) {
      send(store.region(), prepared, parameters, rowsMax);
      prepared.travel().onHandedBack(context.engine().ticker());
    }
    return here.get();
  }

  private boolean isFasterAtLeader(Store.Leaders leaders) {
    return leaders == Store.Leaders.ON_ONE_NODE
        || (leaders == Store.Leaders.FOLLOWED && !transactions.isReadCommitted());
  }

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

  /** The commit of a session with locks must check that it still has them. */
  private boolean isAllowed() {
    return transactions.isAlone()
        && settings.reach().pushesDown()
        && !settings.reach().isLocal()
        && !context.locks().hasSessionLocks()
        && Temporary.namespaceIn(context.schema()).isEmpty();
  }

  private static boolean isPortable(Prepared prepared) {
    return prepared.parsed().text().length() < ForwardedStatement.BYTES_MAX
        && !USES_SESSION.matcher(prepared.parsed().text()).find();
  }

  /** The ids of a session ascend only if they all come from its own node. */
  private void drawIds(List<Scalar.Call> calls, Execution run) {
    Map<Integer, Long> before = Map.copyOf(context.currentValues());
    ListMultimap<Integer, Long> ids = ArrayListMultimap.create();
    for (Scalar.Call call : calls) {
      if (call.operands().get(0).evaluate(run) instanceof Long oid) {
        ids.put(oid.intValue(), (Long) requireNonNull(call.evaluate(run)));
      }
    }
    context.drawnIds().putAll(ids);
    // Only its use makes an id current.
    context.currentValues().clear();
    context.currentValues().putAll(before);
  }

  /** Returns only if the statement has had no effect. */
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

  private Output accept(ForwardedStatement.Answer answer, int width) {
    context.onRunElsewhere();
    transactions.discardWork();
    context.currentValues().putAll(answer.currentValues());
    List<@Nullable Object[]> rows =
        Lists.newArrayList(Outputs.read(Iterators.singletonIterator(answer.output()), width));
    return new Output(rows.iterator(), returned -> answer.tag());
  }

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
