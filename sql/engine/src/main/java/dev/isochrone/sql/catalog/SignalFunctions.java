package dev.isochrone.sql.catalog;

import com.google.common.collect.Lists;
import dev.isochrone.model.access.Action;
import dev.isochrone.sql.access.Authority;
import dev.isochrone.sql.access.ClusterRoles;
import dev.isochrone.sql.activity.Backend;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.activity.Signal;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** The functions that cancel a statement of another session, or end that session, at any node. */
final class SignalFunctions {
  private static final Duration POLL = Duration.ofMillis(20);

  private final Context context;
  private final Backends backends;
  private final int pid;

  private SignalFunctions(FunctionCall call) {
    this.context = Visible.of(call).context();
    this.backends = ActivityRows.backends(context);
    this.pid = (int) call.integer(0);
  }

  static void define(Overloads functions) {
    functions.scalar(
        "pg_cancel_backend(int4) bool volatile",
        call -> new SignalFunctions(call).send(Signal.CANCEL));
    functions.scalar(
        "pg_terminate_backend(int4) bool volatile",
        call -> new SignalFunctions(call).send(Signal.TERMINATE));
    functions.scalar(
        "pg_terminate_backend(int4, int8) bool volatile",
        call -> new SignalFunctions(call).terminate(call.integer(1)));
  }

  private boolean terminate(long timeoutMillis) {
    if (timeoutMillis < 0) {
      throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error("\"timeout\" must not be negative");
    }
    return send(Signal.TERMINATE) && (timeoutMillis == 0 || awaitEnd(timeoutMillis));
  }

  private boolean send(Signal signal) {
    if (!context.activity().canSignal()) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error("this statement cannot signal a session");
    } else if (pid < 0) {
      return warn(
          "PID %s is not a known SQL session. If it is a transaction of gRPC, its client must end it; it is rolled back five minutes after its begin"
              .formatted(pid));
    }
    Backends.Listing found = backends.find(pid);
    if (!found.failures().isEmpty()) { // The caller may mean a session of that node.
      return warn("PID %s was not signalled: %s".formatted(pid, found.failures().get(0)));
    } else if (found.backends().size() > 1) {
      return warn(
          "PID %s was not signalled, because the nodes %s each have such a session"
              .formatted(pid, Lists.transform(found.backends(), Backend::node)));
    }
    boolean isSent =
        found.backends().stream()
            .anyMatch(session -> backends.signal(session, signal, isPermittedByRole(session)));
    context.checkCancelled(); // The session may be this one.
    return isSent || warn("PID %s is not a PostgreSQL backend process".formatted(pid));
  }

  /**
   * Whether the session's role may signal that session by PostgreSQL's rules. If not, the signal
   * needs the cluster action {@code operate}, which the store checks for the login. So this throws
   * if the login has that action but the current role lacks it.
   */
  private boolean isPermittedByRole(Backend session) {
    Authority authority = context.authority();
    if (authority.actsAs(session.user())
        || (authority.actsAs(ClusterRoles.SIGNAL)
            && !authority.roles().isSuperuser(session.user()))) {
      return true;
    } else if (!authority.current().may(Action.OPERATE)
        && context.store().access().permits(Action.OPERATE)) {
      throw authority.refuse(
          "must be a member of the role whose process is being signalled, or of pg_signal_backend");
    }
    return false;
  }

  private boolean awaitEnd(long timeoutMillis) {
    Instant deadline = context.now().plusMillis(timeoutMillis);
    while (!backends.find(pid).equals(new Backends.Listing(List.of(), List.of()))) {
      if (context.now().isAfter(deadline)) {
        return warn(
            "backend with PID %s did not terminate within %s milliseconds"
                .formatted(pid, timeoutMillis));
      }
      LockSupport.parkNanos(POLL.toNanos());
      context.checkCancelled();
    }
    return true;
  }

  /** Returns false, the result of a function that warns. */
  private boolean warn(String message) {
    context.notice(SqlState.WARNING.error("%s", message));
    return false;
  }
}
