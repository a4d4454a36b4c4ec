package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks sets to which clients added elements: at the end, every acknowledged element is present,
 * every present element was attempted and not refused, and no element is present twice. Inserted
 * rows form such a set, too.
 *
 * <p>Figures: {@code attempted}, {@code acknowledged}, {@code unknown}, {@code unknown_there}
 * (elements with unknown outcome that are present).
 */
public final class SetChecker {
  private final Findings findings = new Findings();
  private long attempted;
  private long acknowledged;
  private long unknown;
  private long unknownPresent;

  private SetChecker() {}

  /**
   * Checks the final contents, and all earlier reads for duplicates.
   *
   * @param finalElements the elements that a final read returned, by key; a missing key means an
   *     empty set
   */
  public static Verdict check(History history, Map<String, List<String>> finalElements) {
    SetChecker checker = new SetChecker();
    Map<String, List<Operation>> byKey = new LinkedHashMap<>(history.byKey());
    finalElements.keySet().forEach(key -> byKey.putIfAbsent(key, List.of()));
    byKey.forEach((key, operations) -> checker.check(key, operations, finalElements));
    checker.findings.setFigure("attempted", checker.attempted);
    checker.findings.setFigure("acknowledged", checker.acknowledged);
    checker.findings.setFigure("unknown", checker.unknown);
    checker.findings.setFigure("unknown_there", checker.unknownPresent);
    return checker.findings.verdict(checker.attempted, "elements");
  }

  private void check(
      String key, List<Operation> operations, Map<String, List<String>> finalElements) {
    Map<String, List<Operation>> additions = new LinkedHashMap<>();
    for (Operation operation : operations) {
      if (operation.action() instanceof Action.Add add) {
        additions.computeIfAbsent(add.element(), _ -> new ArrayList<>()).add(operation);
      } else if (operation.answer().orElse(null) instanceof Answer.Contents contents) {
        checkDuplicates(key, contents.elements(), operation);
      }
    }
    List<String> isPresent = finalElements.getOrDefault(key, List.of());
    checkDuplicates(key, isPresent);
    Set<String> present = new HashSet<>(isPresent);
    additions.forEach(
        (element, attempts) -> check(key, element, attempts, present.contains(element)));
    for (String element : present) {
      if (!additions.containsKey(element)) {
        findings.add(
            Violation.ELEMENT_OF_NOBODY, key, element + " is present, but no client added it");
      }
    }
  }

  private void check(String key, String element, List<Operation> attempts, boolean isPresent) {
    attempted++;
    if (attempts.stream().anyMatch(Operation::isAcknowledgedWrite)) {
      acknowledged++;
      if (!isPresent) {
        findings.add(
            new Finding(
                Violation.ELEMENT_LOST,
                key,
                element + " was acknowledged, but is missing",
                attempts));
      }
    } else if (attempts.stream().anyMatch(Operation::isUnknown)) {
      unknown++;
      unknownPresent += isPresent ? 1 : 0;
    } else if (isPresent) {
      findings.add(
          new Finding(
              Violation.ELEMENT_OF_A_REFUSAL,
              key,
              element + " was refused, but is present",
              attempts));
    }
  }

  private void checkDuplicates(String key, List<String> elements, Operation... shownBy) {
    Set<String> seen = new HashSet<>();
    Set<String> duplicates = new HashSet<>();
    for (String element : elements) {
      if (!seen.add(element) && duplicates.add(element)) {
        findings.add(Violation.ELEMENT_TWICE, key, element + " is present more than once", shownBy);
      }
    }
  }
}
