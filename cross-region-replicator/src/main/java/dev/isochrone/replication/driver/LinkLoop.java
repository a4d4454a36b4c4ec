package dev.isochrone.replication.driver;

import java.time.Duration;
import java.util.concurrent.Executor;

/** Runs tasks one at a time and in order, never inside another task. Thread-safe; never blocks. */
public interface LinkLoop extends Executor {
  void executeAfter(Duration delay, Runnable task);
}
