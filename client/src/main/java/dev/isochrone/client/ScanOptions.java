package dev.isochrone.client;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.DomainName;
import java.time.Duration;
import java.util.Optional;

/**
 * Options of a scan.
 *
 * @param level how fresh the rows must be; empty: the table's default for scans, or {@link
 *     Consistency#SESSION} in a {@link Session}
 * @param limit maximum number of rows; 0: all
 * @param pageRows maximum number of rows in a page; 0: the server decides
 * @param resume a token of an earlier scan of the same range, see {@link RowScan#resumeToken};
 *     empty: start at the beginning
 * @param domain in a table with residency by home, the only domain to read; empty: one after the
 *     other
 * @param order the direction in which rows are ordered by primary key; empty: they ascend only
 *     within each partition key
 */
public record ScanOptions(
    Optional<ReadLevel> level,
    long limit,
    int pageRows,
    Bytes resume,
    Optional<DomainName> domain,
    Optional<ScanDirection> order) {
  /** All rows, at the table's default consistency. */
  public static final ScanOptions DEFAULT = new ScanOptions(Optional.empty(), 0, 0, Bytes.EMPTY);

  public ScanOptions {
    if (limit < 0 || pageRows < 0) {
      throw new IllegalArgumentException(
          "limit and page size must not be negative: " + limit + ", " + pageRows);
    }
  }

  /** Options without an order. */
  public ScanOptions(
      Optional<ReadLevel> level,
      long limit,
      int pageRows,
      Bytes resume,
      Optional<DomainName> domain) {
    this(level, limit, pageRows, resume, domain, Optional.empty());
  }

  /** Options for all domains. */
  public ScanOptions(Optional<ReadLevel> level, long limit, int pageRows, Bytes resume) {
    this(level, limit, pageRows, resume, Optional.empty());
  }

  /**
   * Returns a copy that orders all rows by primary key, and reads only those of the range. The
   * range's {@code from} stays its lower bound. Beyond one partition key, a table with residency by
   * home needs {@link #inDomain}. A cluster below format level 4 refuses the scan.
   */
  public ScanOptions inOrder(ScanDirection direction) {
    return new ScanOptions(level, limit, pageRows, resume, domain, Optional.of(direction));
  }

  /** Returns a copy that reads only the rows of this domain, in a table with residency by home. */
  public ScanOptions inDomain(DomainName name) {
    return new ScanOptions(level, limit, pageRows, resume, Optional.of(name), order);
  }

  /**
   * Returns a copy with this consistency.
   *
   * @throws IllegalArgumentException the consistency needs a staleness bound: see {@link
   *     #withMaxStaleness}
   */
  public ScanOptions withConsistency(Consistency consistency) {
    return withLevel(ReadLevel.of(consistency));
  }

  /**
   * Returns a copy that accepts rows up to this staleness, measured when each page is read. A
   * replica near the client serves the scan if it is fresh enough, otherwise the home region if the
   * rows have one. Rows without a home are waited for, and refused with {@code STALE} if they stay
   * too old.
   *
   * @param staleness above 0, in whole milliseconds
   */
  public ScanOptions withMaxStaleness(Duration staleness) {
    return withLevel(ReadLevel.within(staleness));
  }

  /**
   * Returns a copy with this level. With {@link ReadLevel#SNAPSHOT} or as of a time, all rows are
   * read at one moment, which {@link RowScan#header} states, and a resumed scan keeps.
   */
  public ScanOptions withLevel(ReadLevel readLevel) {
    return new ScanOptions(Optional.of(readLevel), limit, pageRows, resume, domain, order);
  }

  /** Returns a copy that stops after this number of rows. */
  public ScanOptions withLimit(long rows) {
    return new ScanOptions(level, rows, pageRows, resume, domain, order);
  }

  /** Returns a copy with this maximum number of rows in a page. */
  public ScanOptions withPageSize(int rows) {
    return new ScanOptions(level, limit, rows, resume, domain, order);
  }

  /** Returns a copy that continues an earlier scan; see {@link RowScan#resumeToken}. */
  public ScanOptions resumeFrom(Bytes token) {
    return new ScanOptions(level, limit, pageRows, token, domain, order);
  }

  /**
   * Returns a copy with this consistency.
   *
   * @deprecated use {@link #withConsistency}
   */
  @Deprecated
  public ScanOptions with(Consistency consistency) {
    return withConsistency(consistency);
  }

  /**
   * Returns a copy that accepts rows up to this staleness.
   *
   * @deprecated use {@link #withMaxStaleness}
   */
  @Deprecated
  public ScanOptions within(Duration staleness) {
    return withMaxStaleness(staleness);
  }

  /**
   * Returns a copy that stops after this number of rows.
   *
   * @deprecated use {@link #withLimit}
   */
  @Deprecated
  public ScanOptions limitedTo(long rows) {
    return withLimit(rows);
  }

  /**
   * Returns a copy with this maximum number of rows in a page.
   *
   * @deprecated use {@link #withPageSize}
   */
  @Deprecated
  public ScanOptions inPagesOf(int rows) {
    return withPageSize(rows);
  }

  /**
   * Returns a copy that continues an earlier scan.
   *
   * @deprecated use {@link #resumeFrom}
   */
  @Deprecated
  public ScanOptions after(Bytes token) {
    return resumeFrom(token);
  }
}
