package dev.isochrone.region.directory;

import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The <b>rulings</b> of the global directory: the outcomes (commit or abort) that it has recorded
 * for transactions in doubt. The first outcome that is proposed for a transaction becomes its
 * ruling, so all who ask get the same one. Each stays for as long as a region may ask for it, and
 * is then dropped. They contain no data of users.
 *
 * @param drops the number of rulings that were ever dropped. A transaction whose ruling was dropped
 *     must not get a second, different one. So a proposal names the number that its proposer got
 *     with its last answer, and is ignored if the number has changed
 */
public record Rulings(SortedMap<TransactionId, Ruling> byId, long drops) {
  public static final Rulings NONE = new Rulings(new TreeMap<>(), 0);

  /** Enough for the open transactions of several nodes, which an outage can all leave in doubt. */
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
