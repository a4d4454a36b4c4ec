package dev.isochrone.wire.traffic;

import dev.isochrone.model.table.TableName;

/**
 * The rate of requests for one row, or for the rows of one partition key, in a report of the
 * busiest keys.
 *
 * @param key as text, such as {@code FR/2996944}
 */
public record KeyTraffic(TableName table, String key, int partition, Rate rate) {
  KeyTraffic with(Rate other) {
    return new KeyTraffic(table, key, partition, other);
  }

  /** Leaves out the key: it is user data, and this text may reach a log. */
  @Override
  public String toString() {
    return "a key of " + table + " in partition " + partition + ": " + rate;
  }
}
