package dev.isochrone.client;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.home.ScopePaths;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The pages of a scan over a table with residency by home. Each row of such a table stays in the
 * residency domain of its home, so no node has all rows. This class therefore runs one scan for
 * each domain in turn, and keeps its position in a {@link DomainToken}. Not thread-safe.
 */
final class DomainPages implements RowScan.Pages {
  private final Supplier<Directory> directory;
  private final ScanRange range;
  private final ScanOptions options;
  private final Function<ScanOptions, RowScan> open;
  private TableSpec table;

  /** The number of rows returned so far, which count against the limit in later domains. */
  private long rows;

  /** The scan of the present domain; null before its first page. */
  private @Nullable RowScan scan;

  /**
   * Creates the pages; sends nothing.
   *
   * @param directory the client's. Nodes refuse a scan by an older placement, and then the client
   *     fetches a newer one
   * @param open creates the scan of one domain
   */
  DomainPages(
      Supplier<Directory> directory,
      TableSpec table,
      ScanRange range,
      ScanOptions options,
      Function<ScanOptions, RowScan> open) {
    this.directory = directory;
    this.table = table;
    this.range = range;
    this.options = options;
    this.open = open;
  }

  @Override
  public ScanPage<ScannedRow> fetch(Bytes resume, int rowsMax) throws RefusedException {
    Directory known = directory.get();
    TableSpec spec = known.table(table.id()).orElse(table);
    SortedSet<DomainName> domains =
        range
            .prefix()
            .map(new ScopePaths(known, spec)::findDomains)
            .orElse(spec.placement().homeDomains());
    // The token records the version of the table's home rule at the first page. If the rule changes
    // later, rows may have changed domains, and `requireUnchanged` refuses.
    DomainToken from = DomainToken.decode(resume, domains, spec.versions().rule());
    // A refusal is kept for later. The node may have refused because the client's directory was
    // old, and the client has then fetched a newer one, by which the next lines judge first.
    Outcome<ScanPage<ScannedRow>> outcome = FieldPath.toOutcome(() -> read(from));
    requireSameTable(resume);
    int ruleVersion = directory.get().table(table.id()).orElse(spec).versions().rule();
    if (resume.isEmpty() && ruleVersion != from.ruleVersion()) {
      close(); // The directory was old, and no row was returned yet.
      return fetch(resume, rowsMax);
    }
    from.requireUnchanged(ruleVersion);
    ScanPage<ScannedRow> page = outcome.orThrow();
    rows += page.rows().size();
    if (page.resume().isEmpty()) {
      close();
    }
    return new ScanPage<>(page.header(), page.rows(), from.after(page.resume(), domains));
  }

  /**
   * Refuses to go on if another table has taken the name since the first page. Nodes check this
   * only within a domain, because the scan of the next domain begins without their token.
   *
   * <p>On the first page, {@code resume} is still the token of the options. Another id then only
   * shows that the client's directory was old, and the scan continues with the present table.
   */
  private void requireSameTable(Bytes resume) throws RefusedException {
    TableSpec present = directory.get().table(table.name()).orElse(table);
    if (present.id() != table.id() && !resume.equals(options.resume())) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "another table has taken the name " + table.name() + " during the scan; begin again")
          .asException();
    } else if (present.placement().isResidentByHome()) {
      table = present; // The directory may have been old before the first page.
    }
  }

  private ScanPage<ScannedRow> read(DomainToken from) throws RefusedException {
    if (scan == null) {
      scan =
          open.apply(
              options
                  .inDomain(from.domain())
                  .resumeFrom(from.inner())
                  .withLimit(Math.max(0, options.limit() - rows)));
    }
    return scan.nextPage();
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }
}
