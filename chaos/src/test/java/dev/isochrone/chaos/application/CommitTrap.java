package dev.isochrone.chaos.application;

import com.google.common.reflect.Reflection;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.StepCommitAnswer;
import dev.isochrone.api.internal.v1.StepCommitRequest;
import dev.isochrone.chaos.access.Sql;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.grpc.ControllerLink;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Holds the thread of a connection at a point of its staged commit. Thread-safe. */
final class CommitTrap implements AutoCloseable {
  private static final Outcome<StepCommitAnswer> LOST =
      Outcome.refused(Refusal.of(RefusalCode.OUTCOME_UNKNOWN, "the test has lost the answer"));

  /** In the order of a commit. If the commit skips a point, it is held at the next one. */
  enum Point {
    CLOSED,
    HIDDEN,
    /** Before the rows of the last table. */
    UPLOADING,
    DECIDING,
    DECIDED,
    /** Before the rows of the last patch. */
    APPLYING,
    SEALING,
    SEALED,
    PUBLISHING,
    PUBLISHED
  }

  /** The traps of a cluster, and their hooks in its nodes. */
  static final class Registry {
    private final Map<String, CommitTrap> byThread = new ConcurrentHashMap<>();
    private final Set<String> silenced = ConcurrentHashMap.newKeySet();

    /** Gets each request to the controllers, on the thread that is about to send it. */
    volatile Consumer<Object> beforeRequest = request -> {};

    ControllerLink around(ControllerLink link) {
      return Reflection.newProxy(
          ControllerLink.class,
          (proxy, method, arguments) -> {
            if (!method.getName().equals("callLeader")) {
              return method.invoke(link, arguments);
            }
            beforeRequest.accept(arguments[1]);
            if (arguments[1] instanceof StepCommitRequest request) {
              CommitTrap trap = byThread.get(Thread.currentThread().getName());
              if (trap != null) {
                return CompletableFuture.completedFuture(trap.send(link, request));
              } else if (!request.getChecksFence() && silenced.contains(request.getCommit())) {
                return CompletableFuture.completedFuture(LOST);
              }
            }
            return method.invoke(link, arguments);
          });
    }

    void onTicker() {
      CommitTrap trap = byThread.get(Thread.currentThread().getName());
      if (trap != null) {
        trap.onTicker();
      }
    }
  }

  final Sql sql;
  final String pid;
  private final Registry registry;
  private final Point point;
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private volatile Predicate<StepCommitRequest> losesAnswer = any -> false;
  private volatile Optional<Point> heldAt = Optional.empty();
  private volatile String commit = "";
  private volatile boolean isDecided;

  CommitTrap(Registry registry, Sql sql, Point point) throws SQLException {
    this.registry = registry;
    this.sql = sql;
    this.point = point;
    this.pid = sql.rows("SELECT pg_backend_pid()").get(0);
  }

  /** Starts statements, and returns their future SQLSTATE once they are held or have ended. */
  CompletableFuture<String> start(String statements) {
    registry.byThread.put("sql-" + pid, this);
    CompletableFuture<String> state = sql.start(statements);
    Cluster.eagerly().until(() -> heldAt.isPresent() || state.isDone());
    return state;
  }

  /** These requests take effect, but their outcome stays unknown. */
  void loseAnswers(Predicate<StepCommitRequest> requests) {
    losesAnswer = requests;
  }

  /** Drops the renewals of the held commit, as if its node had paused. */
  void silence() {
    registry.silenced.add(commit);
  }

  Optional<Point> heldAt() {
    return heldAt;
  }

  /** Whether the controllers have accepted the commit. */
  boolean isDecided() {
    return isDecided;
  }

  private Outcome<StepCommitAnswer> send(ControllerLink link, StepCommitRequest request) {
    commit = request.getCommit();
    reachIf(request.hasDecide(), Point.DECIDING);
    reachIf(request.hasSeal(), Point.SEALING);
    reachIf(request.hasPublish(), Point.PUBLISHING);
    var outcome = link.callLeader(DefinitionsGrpc.getStepCommitMethod(), request, "").join();
    if (outcome instanceof Outcome.Done) {
      if (request.hasDecide() || request.hasPublish()) {
        isDecided = true;
      }
      reachIf(request.getStage().getClosedCount() > 0, Point.CLOSED);
      reachIf(request.getStage().getHiddenCount() > 0, Point.HIDDEN);
      reachIf(request.hasDecide(), Point.DECIDED);
      reachIf(request.hasSeal(), Point.SEALED);
      reachIf(request.hasPublish(), Point.PUBLISHED);
    }
    return losesAnswer.test(request) ? LOST : outcome;
  }

  private void onTicker() {
    if (heldAt.isEmpty() && (point == Point.UPLOADING || point == Point.APPLYING)) {
      List<String> methods =
          StackWalker.getInstance()
              .walk(frames ->
                  frames
                      .limit(20)
                      .filter(frame -> frame.getClassName().endsWith(".NodeCommit"))
                      .map(StackWalker.StackFrame::getMethodName)
                      .toList());
      reachIf(methods.contains("finish"), isDecided ? Point.APPLYING : Point.UPLOADING);
    }
  }

  private void reachIf(boolean isReached, Point reached) {
    if (isReached && heldAt.isEmpty() && reached.compareTo(point) >= 0) {
      heldAt = Optional.of(reached);
      released.join();
    }
  }

  void release() {
    released.complete(true);
  }

  @Override
  public void close() {
    release();
    registry.byThread.remove("sql-" + pid, this);
  }
}
