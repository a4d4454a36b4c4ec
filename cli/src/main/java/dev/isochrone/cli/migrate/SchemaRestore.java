package dev.isochrone.cli.migrate;

import dev.isochrone.cli.migrate.SchemaDump.Step;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Runs the statements of a schema dump from PostgreSQL (the source) in an open transaction of
 * Isochrone (the target), and turns the refusals into findings for the user. A refusal blocks the
 * migration if the object holds, computes or protects rows. Other objects, such as a plain index,
 * are left out with a warning.
 */
final class SchemaRestore {
  /** Matches the start of the statements whose refusal is only a warning. */
  private static final Pattern OPTIONAL =
      Pattern.compile(
          "CREATE (INDEX|STATISTICS|EXTENSION|EVENT TRIGGER) |CREATE FUNCTION .* RETURNS event_trigger|COMMENT |GRANT |ALTER (INDEX|STATISTICS|EVENT TRIGGER) ");

  private static final Pattern OWNER = Pattern.compile("ALTER .* OWNER TO (\\w+|\".*\")");
  private static final Pattern MISSING_ROLE = Pattern.compile("(role \".*\") does not exist");

  /** Begins the notices about options that concern only PostgreSQL's speed. */
  private static final String FOR_SPEED = "an option for ";

  private SchemaRestore() {}

  static List<Finding> run(List<Step> steps, Connection target) throws SQLException {
    List<Finding> findings = new ArrayList<>();
    Set<String> definers =
        steps.stream()
            .filter(step -> step.sql().contains(" SECURITY DEFINER"))
            .map(Step::subject)
            .collect(Collectors.toSet());
    String refused = "";
    for (Step step : steps) {
      // An object that could not be created can't get its owner; that needs no second finding.
      if (step.subject().equals(refused) && OWNER.matcher(step.sql()).matches()) {
        continue;
      }
      Optional<SQLException> answer = attempt(target, withLocalSettings(step.sql()));
      if (answer.isPresent()) {
        findings.add(judge(step, answer.get(), definers.contains(step.subject())));
        if (step.sql().startsWith("CREATE") && !(answer.get() instanceof SQLWarning)) {
          refused = step.subject();
        }
      }
    }
    return findings;
  }

  /** Limits the dump's settings to the transaction. */
  private static String withLocalSettings(String sql) {
    return sql.replaceFirst("^SET (?=\\w+ =)", "SET LOCAL ")
        .replaceFirst("^(SELECT pg_catalog.set_config.*)false", "$1true");
  }

  /** Returns the statement's error or first warning. The transaction stays usable. */
  static Optional<SQLException> attempt(Connection target, String sql) throws SQLException {
    Savepoint savepoint = target.setSavepoint();
    Optional<SQLException> answer;
    try (Statement statement = target.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute(sql);
      answer =
          Optional.<SQLException>ofNullable(statement.getWarnings())
              .filter(notice -> !String.valueOf(notice.getMessage()).startsWith(FOR_SPEED));
    } catch (SQLException e) {
      if (Jdbc.isTransient(e)) {
        throw e;
      }
      target.rollback(savepoint);
      answer = Optional.of(e);
    }
    target.releaseSavepoint(savepoint);
    return answer;
  }

  /**
   * Turns the target's error or warning about a statement into a finding, and decides whether it
   * blocks the migration.
   *
   * @param runsAsOwner whether the object is a SECURITY DEFINER function
   */
  private static Finding judge(Step step, SQLException answer, boolean runsAsOwner) {
    // The SQLSTATEs here: 42501 is a missing privilege, 42P01 a missing relation, and 42883 a
    // missing function. The others say that an object exists already. A step whose kind ends with
    // ACL grants or revokes privileges.
    Matcher owner = OWNER.matcher(step.sql());
    Matcher role = MISSING_ROLE.matcher(describe(answer));
    boolean lacksRole = role.find();
    if (owner.matches()
        && (lacksRole || answer instanceof SQLWarning || "42501".equals(answer.getSQLState()))) {
      return new Finding(
          /* isBlocking= */ runsAsOwner,
          "owner " + owner.group(1),
          runsAsOwner
              ? "Its SECURITY DEFINER functions would get the rights of the user who migrates."
              : "Its objects will belong to the user who migrates, and its views will read with that user's rights.",
          "To keep the owner, first create the role in Isochrone, and migrate as that role or as a superuser.");
    } else if (lacksRole) {
      return new Finding(
          /* isBlocking= */ !step.kind().endsWith("ACL"),
          role.group(1),
          "Isochrone lacks this role, so it can't get its "
              + (step.kind().endsWith("ACL") ? "privileges." : "policies."),
          "First run CREATE ROLE in Isochrone. Roles, their members and their passwords are not copied.");
    } else if (answer instanceof SQLWarning) {
      return Finding.warning(step.subject(), describe(answer), "Check this object after the copy.");
    } else if (OPTIONAL.matcher(step.sql()).lookingAt()
        || (step.sql().startsWith("REVOKE ")
            && Set.of("42P01", "42883").contains(answer.getSQLState()))) {
      return Finding.warning(
          step.subject(),
          describe(answer),
          "It is left out. Check that the application works without it.");
    }
    return Finding.error(
        step.subject(),
        describe(answer),
        switch (String.valueOf(answer.getSQLState())) {
          case "42501" -> "Give the user this right in Isochrone: see docs/sql/roles.md.";
          case "42P01" -> "Resolve the error about that relation first.";
          case "42P06", "42P07", "42710", "42723" -> "Migrate into a new database of Isochrone.";
          default ->
              "Change or drop it at the source. docs/sql/differences.md lists what is not supported.";
        });
  }

  /** The server's message and hint, without the position in a statement that the user never saw. */
  static String describe(SQLException answer) {
    ServerErrorMessage error = answer instanceof PSQLException e ? e.getServerErrorMessage() : null;
    return "Isochrone answers: "
        + (error == null
            ? answer.getMessage()
            : error.getMessage() + "." + (error.getHint() == null ? "" : " " + error.getHint()));
  }
}
