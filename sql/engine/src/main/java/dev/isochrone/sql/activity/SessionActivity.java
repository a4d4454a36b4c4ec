package dev.isochrone.sql.activity;

import dev.isochrone.sql.store.LockOwner;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** What one session does. Its own thread reports; any thread may read. */
public final class SessionActivity {
  /**
   * The session at one moment.
   *
   * @param state in PostgreSQL's words
   * @param shape that of the running statement, or of the last one
   */
  public record Now(
      String application,
      String state,
      Optional<Instant> transactionStart,
      Optional<Instant> statementStart,
      String shape) {}

  private final NodeActivity node;
  private final int pid;
  private final String user;
  private final Instant start;
  private volatile Supplier<Optional<LockOwner>> owner = Optional::empty;
  private volatile Now now = new Now("", "idle", Optional.empty(), Optional.empty(), "");

  /** The node lists the session from its first report until it is closed. */
  public SessionActivity(NodeActivity node, int pid, String user, Instant start) {
    this.node = node;
    this.pid = pid;
    this.user = user;
    this.start = start;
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

  public Optional<LockOwner> owner() {
    return owner.get();
  }

  public void onTransaction(Supplier<Optional<LockOwner>> next) {
    owner = next;
  }

  public void report(Now next) {
    now = next;
    node.sessions.add(this);
  }

  public void count(String shape, NodeActivity.Totals run) {
    node.count(new NodeActivity.Shape(user, shape), run);
  }

  public void close() {
    node.sessions.remove(this);
  }
}
