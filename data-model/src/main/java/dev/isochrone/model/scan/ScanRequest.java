package dev.isochrone.model.scan;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.Optional;

/**
 * A request to scan a range of a table.
 *
 * @param level the consistency; empty for the table's default
 * @param resume the token of the last page received, to continue the same scan
 * @param domain in a table with residency by home, the domain whose rows to read
 */
public record ScanRequest(
    RequestHeader header,
    TableName table,
    ScanRange range,
    Optional<ReadLevel> level,
    Limits limits,
    Optional<ResumeToken> resume,
    Optional<DomainName> domain) {
  /** A scan that names no domain. */
  public ScanRequest(
      RequestHeader header,
      TableName table,
      ScanRange range,
      Optional<ReadLevel> level,
      Limits limits,
      Optional<ResumeToken> resume) {
    this(header, table, range, level, limits, resume, Optional.empty());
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
    return new ScanRequest(header, table, range, Optional.of(other), limits, resume, domain);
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
