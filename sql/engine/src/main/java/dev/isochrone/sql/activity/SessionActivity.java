package dev.isochrone.sql.activity;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What one SQL session does, for views such as {@code pg_stat_activity} and {@code pg_locks}, and
 * for the node's statistics of statements. Only the session's own thread reports. Any thread may
 * read the state, and cancel or terminate the session.
 *
 * <p>The <b>shape</b> of a statement is its text without its constants, so statements that differ
 * only in those are counted together.
 */
public final class SessionActivity {
  /**
   * The session at one moment.
   *
   * @param state in PostgreSQL's words, such as {@code idle} or {@code active}
   * @param since when it got this state
   * @param shape the shape of the running statement, or of the last one
   */
  public record Now(
      String application,
      String state,
      Instant since,
      Optional<Instant> transactionStart,
      Optional<Instant> statementStart,
      String shape) {}

  private final NodeActivity node;
  private final int pid;
  private final String user;
  private final Instant start;
  private final Supplier<LockState> locks;
  private final Consumer<SqlException> interrupt;
  private volatile Consumer<SqlException> disconnect = reason -> {};
  private volatile Now now;
  private volatile int database;

  // Only for the session's thread.
  private final Map<String, Work> workOfStatement = new HashMap<>();
  private boolean canSignal;

  /** Whether the first {@code report} has added the session to the node's list. */
  private boolean isListed;

  /** The result of {@code backends}, kept until the next {@code report}. */
  private @Nullable WaitGraph seen;

  /** The statement that {@code observe} has noted, until {@code count} adds its result. */
  private ObservedStatements.@Nullable Observation running;

  /**
   * The node lists the session from its first report until it is closed.
   *
   * @param interrupt makes the running request fail
   */
  public SessionActivity(
      NodeActivity node,
      int pid,
      String user,
      Instant start,
      Supplier<LockState> locks,
      Consumer<SqlException> interrupt) {
    this.node = node;
    this.pid = pid;
    this.user = user;
    this.start = start;
    this.now = new Now("", "idle", start, Optional.empty(), Optional.empty(), "");
    this.locks = locks;
    this.interrupt = interrupt;
  }

  public NodeActivity node() {
    return node;
  }

  public int pid() {
    return pid;
  }

  public String user() {
    return user;
  }

  public Instant start() {
    return start;
  }

  public Now now() {
    return now;
  }

  public void setDatabase(int oid) {
    database = oid;
  }

  public void onTransactionEnd(boolean isCommitted) {
    (isCommitted ? node.commits : node.rollbacks).incrementAndGet(database);
  }

  public Backend describe(String nodeName) {
    return new Backend(nodeName, pid, "client backend", user, database, start, now, locks.get());
  }

  public void signal(Signal signal) {
    switch (signal) {
      case CANCEL ->
          interrupt.accept(
              SqlState.QUERY_CANCELED.error("canceling statement due to user request"));
      case TERMINATE ->
          terminate(
              SqlState.ADMIN_SHUTDOWN.error("terminating connection due to administrator command"));
    }
  }

  /** Ends the session soon, also an idle one. The reason has the code 57P01, which is fatal. */
  public void terminate(SqlException reason) {
    interrupt.accept(reason);
    disconnect.accept(reason);
  }

  /** Sets what ends the session's connection. It must not block. */
  public void onTerminate(Consumer<SqlException> action) {
    disconnect = action;
  }

  /** Whether its statements may signal sessions. Those that the node runs by itself may not. */
  public boolean canSignal() {
    return canSignal;
  }

  public void allowSignals(boolean isAllowed) {
    canSignal = isAllowed;
  }

  /**
   * The backends as the running statement sees them. It asks the nodes only once for each
   * statement, so that joins of views such as {@code pg_locks} agree.
   */
  public WaitGraph backends(Supplier<List<Backend>> ask) {
    if (seen == null) {
      seen = new WaitGraph(ask.get());
    }
    return seen;
  }

  /** Shows operators a long pass over rows, until the caller closes the result. */
  public Work beginWork(String what) {
    return node.work.begin(what, isListed ? pid : 0);
  }

  /** Lists long work until the session's statement ends. Nested statements share it by its name. */
  public Work workOfStatement(String what) {
    return isListed ? workOfStatement.computeIfAbsent(what, this::beginWork) : Work.UNLISTED;
  }

  private void endWorkOfStatement() {
    if (!workOfStatement.isEmpty()) {
      workOfStatement.values().forEach(Work::close);
      workOfStatement.clear();
    }
  }

  /**
   * Publishes the session's new state, and drops what was kept for the statement before: its long
   * work and its view of the backends.
   */
  public void report(Now next) {
    seen = null;
    endWorkOfStatement();
    now = next;
    if (!isListed) {
      isListed = true;
      node.sessions.add(this);
    }
  }

  /**
   * Notes a call of the running statement, for the advice on the localities of tables. That advice
   * needs the statement's footprint: how it finds and writes rows. Computing it costs as much as an
   * {@code EXPLAIN}, so only few calls evaluate {@code sample}.
   */
  public void observe(
      List<String> searchPath, long schemaVersion, Supplier<ObservedStatements.Sample> sample) {
    running =
        node.observed().of(new ObservedStatements.Source(user, database, searchPath, now.shape()));
    running.addCall(schemaVersion, sample);
  }

  /** Adds the calls, rows and time of a statement that has ended to the node's totals. */
  public void count(String shape, NodeActivity.Totals run) {
    node.count(new NodeActivity.Shape(user, shape), run);
    if (running != null) {
      running.addResult(run);
      running = null;
    }
  }

  public void close() {
    endWorkOfStatement();
    node.sessions.remove(this);
  }
}
