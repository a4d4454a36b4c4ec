package dev.isochrone.chaos.check.transaction;

import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import java.util.List;
import java.util.SortedMap;

/**
 * Checks a bank whose transfers never overdraw an account: each view of all accounts has the same
 * total, and no negative balance. Figure: {@code audits}.
 */
public final class BankChecker {
  /**
   * The balances of all accounts at one moment.
   *
   * @param reader the transaction or replica that has shown them
   */
  public record Audit(String reader, SortedMap<String, Long> balances) {}

  private BankChecker() {}

  public static Verdict check(long total, List<Audit> audits) {
    Findings findings = new Findings();
    for (Audit audit : audits) {
      long sum = audit.balances().values().stream().mapToLong(Long::longValue).sum();
      if (sum != total) {
        findings.add(
            Violation.TOTAL_WRONG,
            audit.reader(),
            "the total is %s instead of %s: %s".formatted(sum, total, audit.balances()));
      }
      if (audit.balances().values().stream().anyMatch(balance -> balance < 0)) {
        findings.add(
            Violation.OVERDRAWN, audit.reader(), "a balance is negative: " + audit.balances());
      }
    }
    findings.setFigure("audits", audits.size());
    return findings.verdict(audits.size(), "audits");
  }
}
