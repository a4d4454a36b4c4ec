package dev.isochrone.region.directory;

import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The outcomes of transactions that were in doubt, for as long as a region may ask. They have no
 * data of users.
 *
 * @param drops the number of rulings that were ever dropped
 */
public record Rulings(SortedMap<TransactionId, Ruling> byId, long drops) {
  public static final Rulings NONE = new Rulings(new TreeMap<>(), 0);

  /** The open transactions of several nodes, each of which an outage can leave in doubt. */
  public static final int COUNT_MAX = 20_000;

  public Rulings {
    byId = Collections.unmodifiableSortedMap(new TreeMap<>(byId));
  }

  public Ruling.Answer find(TransactionId id) {
    return new Ruling.Answer(Optional.ofNullable(byId.get(id)), drops);
  }

  public Rulings with(TransactionId id, Ruling ruling) {
    SortedMap<TransactionId, Ruling> more = new TreeMap<>(byId);
    more.put(id, ruling);
    return new Rulings(more, drops);
  }

  public Rulings without(TransactionId id) {
    SortedMap<TransactionId, Ruling> fewer = new TreeMap<>(byId);
    fewer.remove(id);
    return new Rulings(fewer, drops + 1);
  }
}
