package dev.isochrone.replication.driver;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The event loop on which the driver of a link between regions runs, so that its state needs no
 * locks. It runs tasks one at a time and in order, never inside another task. Thread-safe; never
 * blocks.
 */
public interface LinkLoop extends Executor {
  void executeAfter(Duration delay, Runnable task);
}
