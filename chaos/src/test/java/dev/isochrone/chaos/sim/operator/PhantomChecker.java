package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import java.util.List;

/**
 * Checks ranges into which transactions insert a row only if their scan finds fewer than a limit. A
 * range with more rows shows a phantom: a row that appeared between a scan and its commit.
 *
 * <p>Figures: {@code scans}, {@code full} (scans that found the limit).
 */
final class PhantomChecker {
  /**
   * The keys in a range at one moment.
   *
   * @param reader the transaction or replica that has shown them
   */
  record Scan(String reader, String range, List<String> keys) {}

  private PhantomChecker() {}

  /** Inconclusive unless a range was full, because no insert could have exceeded the limit. */
  static Verdict check(int rowsMax, List<Scan> scans) {
    Findings findings = new Findings();
    for (Scan scan : scans) {
      if (scan.keys().stream().distinct().count() < scan.keys().size()) {
        findings.add(
            Violation.ELEMENT_TWICE,
            scan.range(),
            scan.reader() + " found a row twice: " + scan.keys());
      } else if (scan.keys().size() > rowsMax) {
        findings.add(
            Violation.PHANTOM,
            scan.range(),
            "%s found more than %s rows: %s".formatted(scan.reader(), rowsMax, scan.keys()));
      }
    }
    long full = scans.stream().filter(scan -> scan.keys().size() == rowsMax).count();
    findings.setFigure("scans", scans.size());
    findings.setFigure("full", full);
    return findings.verdict(full, "full ranges");
  }
}
