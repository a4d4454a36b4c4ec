package dev.isochrone.consensus.shared;

/** Runs everything immediately. */
public final class NoBatching implements Batching {
  @Override
  public void run(Runnable work) {
    work.run();
  }

  @Override
  public void defer(Runnable task) {
    task.run();
  }
}
