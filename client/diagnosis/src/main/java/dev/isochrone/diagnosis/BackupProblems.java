package dev.isochrone.diagnosis;

import dev.isochrone.client.Coverable;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.backup.RestoreMark;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Warns of tables that no backup covers, of backups that lag, and of unfinished restores. */
public final class BackupProblems {
  /** A backup whose newest moment is older is reported. The monitoring alert has the same bound. */
  private static final Duration AGE_MAX = Duration.ofMinutes(15);

  private static final int NAMES_MAX = 5;

  private BackupProblems() {}

  public static List<Problem> request(IsochroneClient client, Instant now) {
    try {
      return of(
          client.directory(),
          client.backups().readState(Coverage.ALL, Coverage::of),
          client.backups().readState(RestoreMark.ALL, row -> row.as(RestoreMark.class)),
          now);
    } catch (RefusedException e) {
      String next =
          e.refusal().code() == RefusalCode.NOT_PERMITTED
              ? "isochrone grant reader on " + BackupTables.STATE + " to NAME"
              : "isochrone status";
      return List.of(
          problem(
              "backups",
              "the state of backups is unknown: " + e.refusal().message(),
              Optional.empty(),
              next));
    }
  }

  static List<Problem> of(
      Directory directory, List<Coverage> backups, List<RestoreMark> restores, Instant now) {
    List<Problem> problems = new ArrayList<>(uncovered(directory, backups));
    for (Coverage backup : backups) {
      Instant upTo = Instant.ofEpochMilli(backup.upTo().millis());
      if (upTo.plus(AGE_MAX).isBefore(now)) {
        problems.add(
            problem(
                backup.name(),
                "backup "
                    + backup.name()
                    + " can restore nothing newer"
                    + (backup.problem().isEmpty() ? "" : " (" + backup.problem() + ")"),
                Optional.of(upTo),
                "read the output of its 'isochrone backup run'; if it was given up: isochrone delete %s %s"
                    .formatted(BackupTables.STATE, KeyText.format(backup.key()))));
      }
    }
    restores.stream()
        .filter(
            mark -> !mark.isDone() && mark.tableId() != 0 && mark.isCurrentIn(directory.tables()))
        .map(RestoreMark::table)
        .distinct()
        .map(table ->
            problem(
                table,
                table + " lacks rows, because its restore has not ended",
                Optional.empty(),
                "if 'isochrone restore' has stopped, run it again"))
        .forEach(problems::add);
    return problems;
  }

  /**
   * Reports the tables that no backup covers. Tables with the same remedy share one problem. The
   * remedy is to run a backup, unless {@code Coverable} names a command that must come first, such
   * as turning the table's history on.
   */
  private static List<Problem> uncovered(Directory directory, List<Coverage> backups) {
    Map<String, List<TableSpec>> byStep = new LinkedHashMap<>();
    for (TableSpec table : directory.tables().values()) {
      for (Optional<DomainName> domain : BackupTables.domainsOf(table)) {
        if (BackupTables.isOfUsers(table)
            && backups.stream()
                .noneMatch(backup ->
                    backup.domain().equals(domain)
                        && backup.tables().contains((long) table.id()))) {
          String run =
              "isochrone backup run --to PLACE --key URI"
                  + domain.map(name -> " --domain " + name).orElse("");
          byStep
              .computeIfAbsent(
                  Coverable.check(directory, table).orElse(run), any -> new ArrayList<>())
              .add(table);
        }
      }
    }
    return byStep.entrySet().stream()
        .map(step ->
            problem(
                step.getValue().stream()
                    .map(table -> table.name().toString())
                    .collect(Collectors.joining(" ")),
                "no backup covers "
                    + names(step.getValue().stream().map(TableSpec::label).distinct().toList()),
                Optional.empty(),
                step.getKey()))
        .toList();
  }

  private static String names(List<String> tables) {
    return tables.size() <= NAMES_MAX
        ? String.join(", ", tables)
        : String.join(", ", tables.subList(0, NAMES_MAX))
            + " and "
            + (tables.size() - NAMES_MAX)
            + " more";
  }

  private static Problem problem(String where, String says, Optional<Instant> since, String next) {
    return new Problem(Problem.Kind.BACKUP, where, says, since, next);
  }
}
