package dev.isochrone.server.audit;

import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects what all sources say about one chain of the audit log, so that a verifier can find
 * changed and missing records. A <b>chain</b> is the numbered records of one node, each of which
 * has the hash of the record before. A <b>source</b> is an export, a copy of the node's files, or a
 * running node.
 *
 * <p>This class knows which records the sources have, and the hash of each. It takes 16 bytes for
 * each record. Not thread-safe.
 */
final class ChainEvidence {
  private static final int PAGE = 256;

  /**
   * The first half of each record's hash, as two numbers, in pages of records; zeros if it is
   * unknown.
   */
  private final Map<Long, long[]> hashes = new HashMap<>();

  /** The records that were seen, as first and last sequence number of each range. */
  private final NavigableMap<Long, Long> ranges = new TreeMap<>();

  /**
   * The records at which the chain may begin: record 1, and each record before which the node has
   * removed all others to keep its audit log within its size limit.
   */
  private final Set<Long> beginnings = new HashSet<>(Set.of(1L));

  /** Notes a record's hash. Returns false if another one was noted before. */
  boolean agrees(long sequence, String hash) {
    long high = HexFormat.fromHexDigitsToLong(hash, 0, 16);
    long low = HexFormat.fromHexDigitsToLong(hash, 16, 32);
    long[] page = hashes.computeIfAbsent(sequence / PAGE, _ -> new long[2 * PAGE]);
    int at = 2 * (int) (sequence % PAGE);
    if (page[at] == 0 && page[at + 1] == 0) {
      page[at] = high;
      page[at + 1] = low;
    }
    return page[at] == high && page[at + 1] == low;
  }

  /**
   * Notes that a source has this record, and joins the ranges before and after it. Only {@code
   * agrees} notes hashes.
   */
  void add(AuditRecord record) {
    record.entry().firstKept().ifPresent(beginnings::add);
    long sequence = record.sequence();
    if (!has(sequence)) {
      Map.Entry<Long, Long> before = ranges.floorEntry(sequence);
      Long lastAfter = ranges.remove(sequence + 1);
      ranges.put(
          before != null && before.getValue() == sequence - 1 ? before.getKey() : sequence,
          lastAfter == null ? sequence : lastAfter);
    }
  }

  boolean has(long sequence) {
    Map.Entry<Long, Long> range = ranges.floorEntry(sequence);
    return range != null && range.getValue() >= sequence;
  }

  /** Whether this is the first record, or the node's size limit removed all before it. */
  boolean canBeginAt(long sequence) {
    return beginnings.contains(sequence);
  }

  NavigableMap<Long, Long> ranges() {
    return ranges;
  }
}
