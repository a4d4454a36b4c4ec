package dev.isochrone.chaos.check.transaction;

import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.check.transaction.ListTransaction.Access;
import dev.isochrone.chaos.check.transaction.ListTransaction.Append;
import dev.isochrone.chaos.check.transaction.ListTransaction.Outcome;
import dev.isochrone.chaos.check.transaction.ListTransaction.Read;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks transactions that read lists and append to them, in the manner of Elle (Kingsbury and
 * Alvaro, 2020). A list shows the order of its writers, and a read its place among them.
 *
 * <pre>
 *   transactions                                   must
 *   all                                            read only whole, committed appends, and their own
 *   committed ones that append or read the newest  be strictly serializable
 *   others with a snapshot, also aborted ones      be serializable together with these, and see
 *                                                  each append that was acknowledged before they began
 * </pre>
 *
 * A transaction with an unknown outcome counts as committed if a final list has one of its appends.
 * Figures: {@code committed}, {@code unknown}, {@code unknown_there}.
 */
public final class ListAppendChecker {
  private final Findings findings = new Findings();
  private final DependencyGraph graph = new DependencyGraph();
  private final Map<String, List<Long>> finalLists;
  private final Map<Append, ListTransaction> writers = new HashMap<>();

  private ListAppendChecker(Map<String, List<Long>> finalLists) {
    this.finalLists = finalLists;
  }

  /**
   * Checks a history that has all appends to its lists.
   *
   * @param finalLists the lists after all transactions have ended; a missing key is an empty list
   */
  public static Verdict check(List<ListTransaction> history, Map<String, List<Long>> finalLists) {
    return new ListAppendChecker(finalLists).check(history);
  }

  private Verdict check(List<ListTransaction> history) {
    history.forEach(each -> each.appends().forEach(append -> writers.put(append, each)));
    finalLists.forEach(this::checkFinalList);
    history.forEach(this::checkReads);
    List<ListTransaction> committed = history.stream().filter(this::isCommitted).toList();
    committed.forEach(this::checkAppends);
    if (isAcyclic(graph, Violation.NOT_SERIALIZABLE)) {
      boolean _ =
          isAcyclic(
              graph.inRealTime(committed.stream().filter(ListAppendChecker::isStrict).toList()),
              Violation.NOT_STRICTLY_SERIALIZABLE);
    }
    findings.setFigure("committed", committed.size());
    findings.setFigure("unknown", countUnknown(history));
    findings.setFigure("unknown_there", countUnknown(committed));
    return findings.verdict(committed.size(), "committed transactions");
  }

  private void checkFinalList(String key, List<Long> elements) {
    checkElements(key, elements, "the final list " + elements);
    for (int i = 1; i < elements.size(); i++) {
      Optional<ListTransaction> earlier = writer(key, elements.get(i - 1));
      writer(key, elements.get(i))
          .ifPresent(later ->
              earlier.ifPresent(
                  first -> graph.add(first, later, "appended to " + key + " before")));
    }
  }

  private void checkElements(String key, List<Long> elements, Object reader) {
    Set<Long> seen = new HashSet<>();
    for (long element : elements) {
      Optional<ListTransaction> writer = writer(key, element);
      if (!seen.add(element)) {
        findings.add(Violation.ELEMENT_TWICE, key, reader + " has " + element + " twice");
      } else if (writer.isEmpty()) {
        findings.add(
            Violation.ELEMENT_OF_NOBODY, key, reader + " has " + element + ", which has no append");
      } else if (writer.get().outcome() == Outcome.ABORTED) {
        findings.add(
            Violation.ELEMENT_OF_A_REFUSAL, key, reader + " has an append of " + writer.get());
      }
    }
  }

  private void checkAppends(ListTransaction committed) {
    for (Append append : committed.appends()) {
      if (!isKept(append)) {
        findings.add(
            committed.appends().stream().anyMatch(this::isKept)
                ? Violation.TRANSACTION_TORN
                : Violation.ELEMENT_LOST,
            append.key(),
            "the final list " + finalList(append.key()) + " lacks an append of " + committed);
      }
    }
  }

  private void checkReads(ListTransaction reader) {
    Map<String, List<Long>> appended = new HashMap<>();
    for (Access access : reader.accesses()) {
      List<Long> own = appended.computeIfAbsent(access.key(), key -> new ArrayList<>());
      if (access instanceof Append append) {
        own.add(append.element());
      } else if (access instanceof Read read) {
        List<Long> all = read.elements();
        int others = all.size() - own.size();
        if (others >= 0 && all.subList(others, all.size()).equals(own)) {
          checkRead(reader, read.key(), all.subList(0, others));
        } else {
          findings.add(Violation.OWN_WRITE_UNSEEN, read.key(), reader + " misses its own append");
        }
      }
    }
  }

  /**
   * Checks the part of a read that other transactions have appended. It must be a prefix of the
   * final list. The reader then comes after the writer of the last element that it saw, and before
   * the writer of the first element that it missed.
   *
   * <p>A transaction that reads the newest versions has no snapshot. It gets its place in that
   * order only if it has committed, which confirms that its locks have held.
   */
  private void checkRead(ListTransaction reader, String key, List<Long> seen) {
    checkElements(key, seen, reader);
    List<Long> all = finalList(key);
    if (seen.size() > all.size() || !all.subList(0, seen.size()).equals(seen)) {
      findings.add(Violation.LISTS_DIVERGE, key, reader + " read no prefix of the final " + all);
      return;
    }
    Optional<ListTransaction> last =
        seen.isEmpty() ? Optional.empty() : writer(key, seen.get(seen.size() - 1));
    List<ListTransaction> missed =
        all.subList(seen.size(), all.size()).stream()
            .flatMap(element -> writer(key, element).stream())
            .toList();
    if (last.filter(missed::contains).isPresent()) {
      findings.add(Violation.INTERMEDIATE_READ, key, reader + " read a part of " + last.get());
    } else if (last.filter(writer -> writer.id() == reader.id()).isPresent()
        || last.filter(reader::precedes).isPresent()) {
      findings.add(Violation.READ_OF_THE_FUTURE, key, reader + " read the later " + last.get());
    } else if (isCommitted(reader) || !reader.readsNewest()) { // Only a commit confirms locks.
      last.ifPresent(writer -> graph.add(writer, reader, "wrote the " + key + " that was read by"));
      missed.stream()
          .limit(1)
          .forEach(writer -> graph.add(reader, writer, "read " + key + " before the append of"));
      missed.stream()
          .filter(writer -> writer.precedes(reader))
          .limit(1)
          .forEach(writer -> findings.add(Violation.STALE_READ, key, reader + " missed " + writer));
    }
  }

  private boolean isAcyclic(DependencyGraph dependencies, Violation violation) {
    List<DependencyGraph.Edge> cycle = dependencies.findCycle();
    if (!cycle.isEmpty()) {
      String first = "T" + cycle.get(0).from().id();
      findings.add(
          violation,
          first,
          cycle.stream()
              .map(edge -> edge.from() + " " + edge.reason() + " ")
              .collect(Collectors.joining("", "", first)));
    }
    return cycle.isEmpty();
  }

  private boolean isCommitted(ListTransaction transaction) {
    return transaction.outcome() == Outcome.COMMITTED
        || (transaction.outcome() == Outcome.UNKNOWN
            && transaction.appends().stream().anyMatch(this::isKept));
  }

  private static boolean isStrict(ListTransaction committed) {
    return committed.readsNewest() || !committed.appends().isEmpty();
  }

  private static long countUnknown(List<ListTransaction> transactions) {
    return transactions.stream().filter(each -> each.outcome() == Outcome.UNKNOWN).count();
  }

  private boolean isKept(Append append) {
    return finalList(append.key()).contains(append.element());
  }

  private Optional<ListTransaction> writer(String key, long element) {
    return Optional.ofNullable(writers.get(new Append(key, element)));
  }

  private List<Long> finalList(String key) {
    return finalLists.getOrDefault(key, List.of());
  }
}
