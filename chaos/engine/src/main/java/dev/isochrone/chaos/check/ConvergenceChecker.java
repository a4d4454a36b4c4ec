package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.ObservedVersion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks that all replicas hold identical rows: keys, versions, values, deletions, siblings and
 * metadata. Comparing digests would be cheaper, but would not show the differing row.
 *
 * <p>Each replica is compared with the first replica that has the key. Figures: {@code replicas},
 * {@code rows}, {@code tombstones}, {@code siblings}.
 */
public final class ConvergenceChecker {
  private final List<ReplicaDump> dumps;
  private final Findings findings = new Findings();
  private long tombstones;
  private long siblings;

  private ConvergenceChecker(List<ReplicaDump> dumps) {
    this.dumps = dumps;
  }

  /**
   * Compares dumps that must hold the same keys, so they may only contain tables of which each
   * replica has all rows.
   */
  public static Verdict check(List<ReplicaDump> dumps) {
    ConvergenceChecker checker = new ConvergenceChecker(List.copyOf(dumps));
    SortedMap<String, Map<String, ReplicaDump.Row>> byKey = checker.byKey();
    byKey.forEach(checker::check);
    checker.findings.setFigure("replicas", dumps.size());
    checker.findings.setFigure("rows", byKey.size());
    checker.findings.setFigure("tombstones", checker.tombstones);
    checker.findings.setFigure("siblings", checker.siblings);
    return dumps.size() < 2
        ? checker.findings.failedOrInconclusive("there is only one replica")
        : checker.findings.verdict(byKey.size(), "rows");
  }

  /** Groups the rows by key, then by replica. */
  private SortedMap<String, Map<String, ReplicaDump.Row>> byKey() {
    SortedMap<String, Map<String, ReplicaDump.Row>> byKey = new TreeMap<>();
    for (ReplicaDump dump : dumps) {
      String last = null;
      for (ReplicaDump.Row row : dump.rows()) {
        if (last != null && last.compareTo(row.key()) >= 0) {
          addOutOfOrder(dump, row.key() + " comes after " + last);
        }
        last = row.key();
        checkVersionOrder(dump, row);
        byKey.computeIfAbsent(row.key(), _ -> new TreeMap<>()).put(dump.replica(), row);
      }
    }
    return byKey;
  }

  private void checkVersionOrder(ReplicaDump dump, ReplicaDump.Row row) {
    List<ObservedVersion> versions =
        row.versions().stream().map(ReplicaDump.StoredVersion::version).toList();
    List<ObservedVersion> ascending = versions.stream().sorted().distinct().toList();
    if (versions.isEmpty() || !versions.equals(ascending)) {
      addOutOfOrder(dump, row.key() + " has versions " + versions);
    }
  }

  private void addOutOfOrder(ReplicaDump dump, String description) {
    findings.add(Violation.DUMP_OUT_OF_ORDER, dump.replica(), description);
  }

  private void check(String key, Map<String, ReplicaDump.Row> byReplica) {
    ReplicaDump first =
        dumps.stream()
            .filter(dump -> byReplica.containsKey(dump.replica()))
            .findFirst()
            .orElseThrow();
    ReplicaDump.Row expected = Objects.requireNonNull(byReplica.get(first.replica()));
    siblings += expected.versions().size() > 1 ? 1 : 0;
    tombstones +=
        expected.versions().stream()
            .filter(storedVersion -> storedVersion.value().isEmpty())
            .count();
    for (ReplicaDump dump : dumps) {
      ReplicaDump.Row row = byReplica.get(dump.replica());
      String pair = key + ", " + dump.replica() + " compared with " + first.replica() + ": ";
      if (row == null) {
        findings.add(Violation.ROW_MISSING, dump.replica(), pair + "row is missing");
      } else if (!row.equals(expected)) {
        addDifferences(dump.replica(), pair, row.versions(), expected.versions());
      }
    }
  }

  private void addDifferences(
      String replica,
      String pair,
      List<ReplicaDump.StoredVersion> members,
      List<ReplicaDump.StoredVersion> expected) {
    if (members.size() != expected.size()) {
      findings.add(
          Violation.SIBLINGS_DIFFER,
          replica,
          pair + members.size() + " versions instead of " + expected.size());
      return;
    }
    for (int i = 0; i < members.size(); i++) {
      if (!members.get(i).equals(expected.get(i))) {
        findings.add(
            violationOf(members.get(i), expected.get(i)),
            replica,
            pair + members.get(i) + " instead of " + expected.get(i));
      }
    }
  }

  private static Violation violationOf(
      ReplicaDump.StoredVersion storedVersion, ReplicaDump.StoredVersion other) {
    if (!storedVersion.version().equals(other.version())) {
      return Violation.VERSIONS_DIFFER;
    }
    if (storedVersion.value().isPresent() != other.value().isPresent()) {
      return Violation.TOMBSTONES_DIFFER;
    }
    return storedVersion.value().equals(other.value())
        ? Violation.METADATA_DIFFERS
        : Violation.VALUES_DIFFER;
  }
}
