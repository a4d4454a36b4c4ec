package dev.isochrone.chaos.world.kernel;

import java.util.ArrayList;
import java.util.List;

/**
 * The monitors of {@code synchronized}. With the JVM's own, a thread would keep its turn while it
 * waits for one. Only blocked threads hold monitors between turns, so the lists are short.
 */
final class Monitors {
  /** One entry for each time that a thread has entered. */
  private final List<Use> held = new ArrayList<>();

  private final List<Use> entering = new ArrayList<>();
  private final List<Use> waiting = new ArrayList<>();

  /** Compared by identity. */
  private static final class Use {
    final Object monitor;
    final SimulatedThread thread;

    Use(Object monitor, SimulatedThread thread) {
      this.monitor = monitor;
      this.thread = thread;
    }

    @SuppressWarnings("ReferenceEquality") // A monitor belongs to one instance.
    boolean isOf(Object other) {
      return monitor == other;
    }
  }

  void enter(Object monitor, SimulatedThread thread) {
    Use use = new Use(monitor, thread);
    for (int at = find(monitor);
        at >= 0 && !held.get(at).thread.equals(thread);
        at = find(monitor)) {
      entering.add(use);
      try {
        thread.block(Long.MAX_VALUE);
      } finally {
        entering.remove(use);
      }
    }
    held.add(use);
  }

  /** Does nothing for a thread that was killed in {@link #await}, and so lacks the monitor. */
  void exit(Object monitor, SimulatedThread thread) {
    int at = find(monitor);
    if (at >= 0 && held.get(at).thread.equals(thread)) {
      held.remove(at);
      for (int i = 0; i < entering.size(); i++) {
        if (entering.get(i).isOf(monitor)) {
          entering.get(i).thread.wake();
        }
      }
    }
  }

  private int find(Object monitor) {
    int at = held.size() - 1;
    while (at >= 0 && !held.get(at).isOf(monitor)) {
      at--;
    }
    return at;
  }

  void await(Object monitor, SimulatedThread thread, long nanosMax) throws InterruptedException {
    long depth = held.stream().filter(use -> use.isOf(monitor)).count();
    for (int i = 0; i < depth; i++) {
      exit(monitor, thread);
    }
    Use use = new Use(monitor, thread);
    waiting.add(use);
    try {
      thread.await(() -> !waiting.contains(use), nanosMax);
    } finally {
      waiting.remove(use);
      for (int i = 0; i < depth; i++) {
        enter(monitor, thread);
      }
    }
  }

  void signalAll(Object monitor) {
    waiting.stream().filter(use -> use.isOf(monitor)).forEach(use -> use.thread.wake());
    waiting.removeIf(use -> use.isOf(monitor));
  }
}
