package dev.isochrone.server;

import io.grpc.netty.shaded.io.netty.util.internal.ThreadExecutorMap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Collects the tasks of an event loop while it reads its sockets, and then runs them as one unit of
 * work. So requests that arrive together can share a log entry, although they belong to different
 * calls. On other threads a task runs at once. Thread-safe.
 */
public final class LoopTurns implements Executor {
  private final Executor unitOfWork;

  /** Holds at most the messages of one turn. */
  private final ThreadLocal<List<Runnable>> collected = ThreadLocal.withInitial(ArrayList::new);

  /**
   * Creates an executor for tasks that neither block nor throw.
   *
   * @param unitOfWork runs the tasks of one turn on the calling thread
   */
  public LoopTurns(Executor unitOfWork) {
    this.unitOfWork = unitOfWork;
  }

  @Override
  public void execute(Runnable task) {
    Executor loop = ThreadExecutorMap.currentExecutor();
    if (loop == null) {
      task.run();
      return;
    }
    List<Runnable> tasks = collected.get();
    tasks.add(task);
    if (tasks.size() == 1) {
      loop.execute(this::runCollected);
    }
  }

  private void runCollected() {
    List<Runnable> tasks = collected.get();
    collected.remove();
    unitOfWork.execute(() -> tasks.forEach(Runnable::run));
  }
}
