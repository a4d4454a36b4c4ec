package dev.isochrone.client;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.DomainName;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The pages of a table with residency by home: one scan for each domain in turn. Not thread-safe.
 */
final class DomainPages implements RowScan.Pages {
  private final SortedSet<DomainName> domains;
  private final ScanOptions options;
  private final IntSupplier ruleVersion;
  private final Function<ScanOptions, RowScan> open;
  private long rows;
  private @Nullable RowScan scan;

  /**
   * Creates the pages; sends nothing.
   *
   * @param ruleVersion that of the table in the client's directory. Nodes refuse a scan by an older
   *     one
   * @param open creates the scan of one domain
   */
  DomainPages(
      SortedSet<DomainName> domains,
      ScanOptions options,
      IntSupplier ruleVersion,
      Function<ScanOptions, RowScan> open) {
    this.options = options;
    this.domains = domains;
    this.ruleVersion = ruleVersion;
    this.open = open;
  }

  @Override
  public ScanPage<ScannedRow> fetch(Bytes resume, int rowsMax) throws RefusedException {
    DomainToken from = DomainToken.decode(resume, domains, ruleVersion.getAsInt());
    if (scan == null) {
      scan =
          open.apply(
              options
                  .inDomain(from.domain())
                  .resumeFrom(from.inner())
                  .withLimit(Math.max(0, options.limit() - rows)));
    }
    ScanPage<ScannedRow> page = scan.nextPage();
    if (resume.isEmpty() && from.ruleVersion() != ruleVersion.getAsInt()) {
      close(); // The client's directory was old, and no row was returned yet.
      return fetch(resume, rowsMax);
    }
    from.requireUnchanged(ruleVersion.getAsInt());
    rows += page.rows().size();
    if (page.resume().isEmpty()) {
      close();
    }
    return new ScanPage<>(page.header(), page.rows(), from.after(page.resume(), domains));
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }
}
