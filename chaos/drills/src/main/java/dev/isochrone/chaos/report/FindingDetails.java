package dev.isochrone.chaos.report;

import dev.isochrone.chaos.check.Finding;
import dev.isochrone.chaos.history.Client;
import dev.isochrone.chaos.history.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Shows the operations that prove a violation, each with a bar that shows which operations it
 * overlapped. The bars are not to scale: all intervals between two events have the same width, so
 * that milliseconds are visible in a run of minutes.
 */
final class FindingDetails {
  private static final int OPERATIONS_MAX = 12;

  private final ReportModel model;
  private final String subject;
  private final List<Operation> operations;
  private final List<Long> instants;

  private FindingDetails(ReportModel model, String subject, List<Operation> operations) {
    this.model = model;
    this.subject = subject;
    this.operations = operations;
    this.instants =
        operations.stream()
            .flatMapToLong(operation ->
                LongStream.concat(
                    LongStream.of(operation.invokedNanos()), operation.endedNanos().stream()))
            .sorted()
            .distinct()
            .boxed()
            .toList();
  }

  /** Writes nothing for findings from logs and dumps, because no operation proves them. */
  static void draw(Markup page, ReportModel model, Finding finding) {
    if (finding.operations().isEmpty()) {
      return;
    }
    List<Operation> first =
        finding.operations().stream()
            .sorted(Comparator.comparingLong(Operation::invokedNanos))
            .limit(OPERATIONS_MAX)
            .toList();
    page.open("table", "class", "evidence");
    new FindingDetails(model, finding.subject(), first).draw(page);
    page.close();
    int more = finding.operations().size() - first.size();
    if (more > 0) {
      page.note("and " + FigureFormat.count(more) + " more operations, in run.json");
    }
  }

  private void draw(Markup page) {
    for (Operation operation : operations) {
      page.open("tr").open("td", "class", "when");
      page.element("span", "", "class", "bar " + outcome(operation), "style", barStyle(operation));
      page.close().open("td");
      page.element("b", OperationText.describe(operation.action()))
          .text(" → " + OperationText.describe(operation.outcome()));
      page.element("small", details(operation)).close().close();
    }
  }

  private static String outcome(Operation operation) {
    if (operation.isAnswered()) {
      return "answered";
    }
    return operation.isRefused() ? "refused" : "unknown";
  }

  /**
   * An operation with unknown outcome extends to the right edge, because it may take effect at any
   * time.
   */
  private String barStyle(Operation operation) {
    double room = 100.0 / Math.max(1, instants.size() - 1);
    double from = room * instants.indexOf(operation.invokedNanos());
    double to =
        operation.isUnknown() ? 100 : room * instants.indexOf(operation.endedNanos().orElseThrow());
    return "left:" + Markup.coordinate(from) + "%;width:" + Markup.coordinate(to - from) + "%";
  }

  /**
   * Starts with the operation's number, which the history and the finding's description use, too.
   */
  private String details(Operation operation) {
    Client operationClient = operation.client();
    String key = operation.key().equals(subject) ? "" : operation.key() + " · ";
    String client =
        "client "
            + operationClient.process()
            + (operationClient.region().isEmpty() ? "" : " in " + operationClient.region())
            + (operationClient.session().isEmpty() ? "" : ", session " + operationClient.session());
    String duration =
        operation.endedNanos().isPresent()
            ? " for "
                + FigureFormat.duration(
                    operation.endedNanos().getAsLong() - operation.invokedNanos())
            : "";
    return "number "
        + operation.id()
        + " · "
        + key
        + client
        + " · at "
        + FigureFormat.instant(model.sinceStart(operation.invokedNanos()))
        + duration;
  }
}
