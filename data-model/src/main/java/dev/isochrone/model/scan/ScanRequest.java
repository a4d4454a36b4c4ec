package dev.isochrone.model.scan;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Optional;

/**
 * A request to scan a range of a table.
 *
 * @param level the consistency; empty for the table's default
 * @param resume the token of the last page received, to continue the same scan
 * @param domain in a table whose rows are in different residency domains by their homes, the domain
 *     whose rows to read
 * @param order empty for the order of stored keys, which is by slot first
 * @param hasChunks whether the chunks of large values count as rows, as backups need
 * @param filter lets replicas leave out rows that a lookup of SQL does not need; empty for none.
 *     Only servers send it
 */
public record ScanRequest(
    RequestHeader header,
    TableName table,
    ScanRange range,
    Optional<ReadLevel> level,
    Limits limits,
    Optional<ResumeToken> resume,
    Optional<DomainName> domain,
    Optional<Order> order,
    boolean hasChunks,
    Bytes filter) {

  /**
   * Asks for the order of the primary key. Each partition has rows from all over that order, so the
   * serving node reads pages of all partitions, and merges them.
   *
   * @param part present only in that node's requests to the single partitions
   */
  public record Order(ScanDirection direction, Optional<Part> part) {
    public Order(ScanDirection direction) {
      this(direction, Optional.empty());
    }
  }

  /**
   * Narrows a scan to one page of one partition, for the node that merges the partitions.
   *
   * @param keys the table's keys in the partition's slots, as that node knows them
   */
  public record Part(int partition, List<StoredKeyRange> keys) {
    public boolean contains(StoredKey key) {
      return keys.stream().anyMatch(range -> range.contains(key));
    }
  }

  /** A scan in the order of stored keys. */
  public ScanRequest(
      RequestHeader header,
      TableName table,
      ScanRange range,
      Optional<ReadLevel> level,
      Limits limits,
      Optional<ResumeToken> resume,
      Optional<DomainName> domain) {
    this(
        header,
        table,
        range,
        level,
        limits,
        resume,
        domain,
        Optional.empty(),
        /* hasChunks= */ false,
        Bytes.EMPTY);
  }

  /**
   * The requested level, or the table's default for scans.
   *
   * @param isWithinPartitionKey whether the range lies within one partition key
   */
  public ReadLevel levelFor(TableSpec spec, boolean isWithinPartitionKey) {
    return level.orElseGet(() -> ReadLevel.ofScan(spec, isWithinPartitionKey));
  }

  /** The moment of a scan of the past, if it has one yet. A scan that continues keeps its own. */
  public Optional<HlcTimestamp> moment() {
    return resume.flatMap(ResumeToken::moment).or(() -> level.flatMap(ReadLevel::moment));
  }

  /** A copy with this consistency. */
  public ScanRequest withLevel(ReadLevel other) {
    return new ScanRequest(
        header, table, range, Optional.of(other), limits, resume, domain, order, hasChunks, filter);
  }

  /** A copy that reads so many rows after this token. */
  public ScanRequest withRest(Limits rest, Optional<ResumeToken> token) {
    return new ScanRequest(
        header, table, range, level, rest, token, domain, order, hasChunks, filter);
  }

  /** A copy in the order of the primary key. */
  public ScanRequest inOrder(ScanDirection direction) {
    return withOrder(Optional.of(new Order(direction)));
  }

  public ScanRequest withOrder(Optional<Order> other) {
    return new ScanRequest(
        header, table, range, level, limits, resume, domain, other, hasChunks, filter);
  }

  public ScanRequest withFilter(Bytes other) {
    return new ScanRequest(
        header, table, range, level, limits, resume, domain, order, hasChunks, other);
  }

  public Optional<ScanDirection> direction() {
    return order.map(Order::direction);
  }

  public Optional<Part> part() {
    return order.flatMap(Order::part);
  }

  /**
   * The maximum number of rows in the scan and in each page.
   *
   * @param rows maximum number of rows in the scan; 0 for all rows
   * @param pageRows maximum number of rows in a page; 0 for the server's default, which is also the
   *     upper limit
   */
  public record Limits(long rows, int pageRows) {
    /** All rows, in pages of the server's default size. */
    public static final Limits ALL = new Limits(0, 0);

    public Limits {
      if (rows < 0 || pageRows < 0) {
        throw new IllegalArgumentException(
            "the limits must not be negative: " + rows + " rows, " + pageRows + " rows per page");
      }
    }
  }
}
