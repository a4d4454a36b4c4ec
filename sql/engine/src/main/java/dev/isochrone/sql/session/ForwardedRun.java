package dev.isochrone.sql.session;

import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.activity.SessionActivity;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.fragment.Outputs;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.schema.Database;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreLocks;
import dev.isochrone.sql.syntax.Literals;
import dev.isochrone.sql.transaction.SqlTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs and commits a statement that a gateway has forwarded to the statement's only home, to save
 * round trips between regions. The session stays at the gateway.
 *
 * <p>If the statement needs its session or another region, or takes long, this class <b>hands it
 * back</b>: it rolls back, and answers with empty bytes. The gateway then runs the statement
 * itself.
 */
public final class ForwardedRun {
  private static final Duration RUN_MAX = Duration.ofSeconds(1);
  private static final Duration LOCK_WAIT_MAX = Duration.ofMillis(250);

  /** A commit that fails with one of these has certainly had no effect. */
  private static final Set<SqlState> REFUSED_COMMITS =
      Set.of(
          SqlState.SERIALIZATION_FAILURE,
          SqlState.DEADLOCK_DETECTED,
          SqlState.LOCK_NOT_AVAILABLE,
          SqlState.QUERY_CANCELED,
          SqlState.INSUFFICIENT_PRIVILEGE);

  private final ForwardedStatement statement;
  private final SessionContext context;
  private final TransactionBlocks transactions;
  private final PreparedStatements statements;
  private boolean isCommitting;

  private ForwardedRun(Store store, Engine engine, ForwardedStatement statement) {
    this.statement = statement;
    Settings settings = new Settings(statement.user(), statement.settings());
    settings.confine(RUN_MAX, LOCK_WAIT_MAX);
    this.context =
        new SessionContext(
            store,
            weakLocks(store.locks()),
            engine,
            all -> all.in(all.database(statement.database()).orElse(Database.DEFAULT)),
            settings,
            0,
            this::storeTransaction,
            (notice, isWarning) -> {
              throw needsSession();
            }) {
          // A function's handler may catch only errors of the data. Other errors may come from
          // running here, and must hand the statement back.
          @Override
          boolean mayCatch(SqlException error) {
            return error.isOfData() && error.refusal().isEmpty();
          }

          @Override
          public SessionActivity activity() {
            throw needsSession();
          }

          @Override
          public void set(String name, @Nullable String value, boolean isLocal) {
            throw needsSession();
          }

          @Override
          public Optional<String> setting(String name) {
            return Optional.of(super.setting(name).orElseThrow(ForwardedRun::needsSession));
          }

          @Override
          public Optional<Long> takeDrawnId(Sequence sequence) {
            // A sequence with one stripe has one counter for all regions. The gateway draws its ids
            // ahead and sends them along, so that they ascend in a session. If it has sent none, or
            // they are used up, the statement goes back.
            if (sequence.definition().stripes() == 1 && !drawnIds().containsKey(sequence.oid())) {
              throw needsSession();
            }
            return super.takeDrawnId(sequence);
          }

          @Override
          public Instant transactionStart() {
            var _ = super.transactionStart(); // That keeps a plan with 'now' from the cache.
            return statement.transactionStart();
          }

          @Override
          public Instant statementStart() {
            return statement.statementStart();
          }
        };
    Portals portals = new Portals(0);
    this.transactions = new TransactionBlocks(context, settings, portals);
    this.statements = new PreparedStatements(context, portals);
  }

  /**
   * Returns the answer for {@link Store#forward}, and closes the store's locks.
   *
   * @param isCurrent whether the gateway still waits, and has the same tables and grants
   */
  public static Bytes answer(
      Store store, Engine engine, Bytes statement, BooleanSupplier isCurrent) {
    ForwardedRun run = new ForwardedRun(store, engine, ForwardedStatement.decode(statement));
    try {
      return isCurrent.getAsBoolean() ? run.runAndCommit(isCurrent) : Bytes.EMPTY;
    } catch (SqlException e) {
      // An error is final, and so reported, in two cases. After the commit has begun, it is final
      // unless the commit has certainly had no effect, because the gateway must not run the
      // statement twice. Before that, it is final only if the gateway would get it too: it is an
      // error of the data, such as a violated constraint, no refusal has caused it, and the gateway
      // still has the same tables and grants. It also must have no position, which would refer to
      // another text than the client's. Any other error hands the statement back.
      boolean isFinal =
          run.isCommitting
              ? !REFUSED_COMMITS.contains(e.state())
              : (e.isOfData()
                  && e.refusal().isEmpty()
                  && e.position().isEmpty()
                  && isCurrent.getAsBoolean());
      return isFinal ? run.encode("", Outputs.of(e)) : Bytes.EMPTY;
    } catch (RuntimeException | StackOverflowError e) {
      if (run.isCommitting) {
        throw e;
      }
      return Bytes.EMPTY; // The gateway meets the same fault, and reports it.
    } finally {
      run.close();
    }
  }

  private Bytes runAndCommit(BooleanSupplier isCurrent) {
    context.startTimeout();
    statement.ids().forEach(context.drawnIds()::putAll);
    transactions.ensureBegun();
    transactions.onStatement(/* isLast= */ true);
    List<Integer> oids = statement.parameterOids().stream().map(Long::intValue).toList();
    Prepared prepared =
        new SharedPlans(context, statements, 0)
            .get(
                Literals.none(statement.text()),
                oids,
                () ->
                    statements.plan(
                        statement.text(),
                        Optional.of(statements.parse(statement.text())),
                        Lists.transform(oids, statements::type)));
    prepared.fixColumns();
    statements.lockTables(prepared);
    transactions.onQuery(prepared.command().isWrite(), /* isOneRead= */ false);
    Bytes answer = transactions.attempt(() -> run(prepared.command()), context.memory()::release);
    SqlTransaction transaction = transactions.store();
    transaction.runDeferredChecks(); // A trigger may need the session.
    // Hand the statement back if the gateway has given up or changed, if a table with `survive =
    // 'region'` was written, or if the result has other types than the gateway expects.
    if (!isCurrent.getAsBoolean()
        || transaction.mustSurvive() // Its commit can wait for longer than the gateway does.
        || !ForwardedStatement.resultOids(prepared).equals(statement.resultOids())) {
      return Bytes.EMPTY;
    }
    isCommitting = true;
    transactions.commit();
    return answer;
  }

  private Bytes run(Command command) {
    Output output = Output.of(command.run(context, statement.parameters().toArray()));
    int width = command.columns().map(List::size).orElse(0);
    Outputs rows = new Outputs();
    while (rows.count() < statement.rowsMax() && output.rows().hasNext()) {
      context.checkCancelled();
      rows.add(Arrays.copyOf(output.rows().next(), width));
      if (rows.size() + rows.count() > ForwardedStatement.BYTES_MAX) {
        throw needsSession();
      }
    }
    return encode(output.tag().apply(rows.count()), rows.toBytes());
  }

  private Bytes encode(String tag, Bytes output) {
    return new ForwardedStatement.Answer(tag, context.currentValues(), output).encode();
  }

  private SqlTransaction storeTransaction() {
    return transactions.store();
  }

  private void close() {
    try {
      transactions.rollBack();
    } finally {
      context.memory().release();
      context.workspace().release();
      context.store().locks().close();
    }
  }

  /**
   * Passes on the requests for <b>weak</b> table locks, those of ordinary reads and writes. Any
   * other lock hands the statement back: advisory locks, and the closing of tables by a large
   * write.
   */
  private static StoreLocks weakLocks(StoreLocks all) {
    return (lock, patience, checkCancelled) -> {
      if (lock.mode().isStrong()) {
        throw needsSession();
      }
      return all.acquire(lock, patience, checkCancelled);
    };
  }

  private static SqlException needsSession() {
    return SqlException.notSupported("this statement away from its session");
  }
}
