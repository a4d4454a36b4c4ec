package dev.isochrone.sql.activity;

/** A long pass over rows, as the node shows it to operators. By default it does nothing. */
public interface Work {
  Work UNLISTED = new Work() {};

  /** The node's list of such work. */
  @FunctionalInterface
  interface Registry {
    /**
     * Lists work until it is closed.
     *
     * @param what must not quote keys or values
     * @param pid that of its session; 0 if it has none
     */
    Work begin(String what, int pid);
  }

  /** Counts rows that are done. */
  default void add(long rows) {}

  /** Sets the estimate of all its rows. */
  default void expect(long rows) {}

  /** Rests for a moment if the node has other requests. */
  default void giveWay() {}

  default void close() {}
}
