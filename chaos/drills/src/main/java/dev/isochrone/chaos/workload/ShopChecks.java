package dev.isochrone.chaos.workload;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that the requests of {@link ShopWorkload} took effect whole and once. Thread-safe.
 *
 * <p>Each request has a unique token. Its transaction also inserts <b>receipts</b>, rows with that
 * token, whose number depends on the kind of request. So the receipts show which requests have
 * committed, and the other tables must agree with them.
 */
final class ShopChecks {
  /**
   * One query in each line. Each returns the rows that a torn or doubled commit has left
   * inconsistent, so it must return none.
   */
  private static final String PARTS =
      """
      SELECT 'order', id FROM orders o WHERE (SELECT count(*) FROM lines WHERE order_id = o.id) <> 2
      SELECT 'counter', id FROM counters c WHERE n <> (SELECT count(*) FROM orders WHERE tenant_id = c.id)
      SELECT 'orders of', id FROM counters c WHERE n <> (SELECT count(*) FROM receipts WHERE tenant_id = c.id AND kind = 'order')
      SELECT 'users of', id FROM tenants t WHERE (SELECT count(*) FROM users WHERE tenant_id = t.id) <> 1
      SELECT 'e-mail of', id FROM users u WHERE NOT EXISTS (SELECT FROM users WHERE email = u.email AND id = u.id)
      SELECT 'sign-ups', 0 WHERE (SELECT count(*) FROM tenants) - (SELECT count(*) FROM counters) <> (SELECT count(*) FROM receipts WHERE kind = 'sign-up')
      SELECT 'balance', id FROM tenants t WHERE balance <> 100 + (SELECT coalesce(sum(amount), 0) FROM receipts WHERE tenant_id = t.id)
      SELECT 'price', id FROM products p WHERE price <> 10 * id + (SELECT count(*) FROM receipts WHERE tenant_id = p.id AND kind = 'price')
      SELECT 'runs of job', id FROM jobs WHERE runs <> (SELECT count(*) FROM receipts WHERE kind = 'lock')\
      """;

  private final WorkloadContext context;
  private final Multiset<String> ids = ConcurrentHashMultiset.create();

  ShopChecks(WorkloadContext context) {
    this.context = context;
  }

  /** Notes an id that an insert has returned, whether or not it commits. */
  void onId(String table, long id) {
    ids.add(table + " " + id);
  }

  List<CheckResult> run(History history) throws RefusedException {
    Region region = context.regions().get(0);
    List<CheckResult> results = new ArrayList<>();
    try (SqlSession sql = context.newSession(region, Duration.ofMinutes(1))) {
      sql.begin(SqlSession.Mode.AUTOCOMMIT);
      results.add(
          context.checkResult("no acknowledged commit is lost", checkReceipts(sql, history)));
      results.add(context.checkResult("no commit is torn", checkParts(sql)));
    }
    results.add(context.checkResult("no id is repeated", checkIds()));
    results.add(LeftTransactions.check(context));
    return results;
  }

  private Verdict checkReceipts(SqlSession sql, History history) throws RefusedException {
    Multiset<String> tokens = HashMultiset.create();
    sql.execute("SELECT token FROM receipts").forEach(row -> tokens.add(row.get(0)));
    Findings findings = new Findings();
    long acknowledged = 0;
    for (ShopClient.Kind kind : ShopClient.Kind.values()) {
      String key = context.historyKey(kind.text());
      for (Operation request : history.filter(each -> each.key().equals(key)).operations()) {
        int found = tokens.count(request.value().orElseThrow());
        String what = "has %s of %s receipts".formatted(found, kind.receipts);
        if (found != 0 && found != kind.receipts) {
          findings.add(Violation.TRANSACTION_TORN, key, what, request);
        } else if (request.isAnswered() && found < kind.receipts) {
          findings.add(Violation.ELEMENT_LOST, key, what, request);
        } else if (request.isRefused() && found > 0) {
          findings.add(Violation.ELEMENT_OF_A_REFUSAL, key, what, request);
        }
        acknowledged += request.isAnswered() && kind.receipts > 0 ? 1 : 0;
      }
    }
    findings.setFigure("acknowledged", acknowledged);
    return findings.verdict(acknowledged, "acknowledged commits");
  }

  private static Verdict checkParts(SqlSession sql) throws RefusedException {
    Findings findings = new Findings();
    for (String query : PARTS.lines().toList()) {
      for (List<String> row : sql.execute(query)) {
        findings.add(Violation.TRANSACTION_TORN, String.join(" ", row), "was found by: " + query);
      }
    }
    return findings.verdict();
  }

  private Verdict checkIds() {
    Findings findings = new Findings();
    ids.entrySet().stream()
        .filter(id -> id.getCount() > 1)
        .forEach(id ->
            findings.add(
                Violation.ELEMENT_TWICE, String.valueOf(id.getElement()), "was given twice"));
    return findings.verdict(ids.size(), "ids");
  }
}
