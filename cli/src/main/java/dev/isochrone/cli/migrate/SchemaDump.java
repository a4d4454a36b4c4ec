package dev.isochrone.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The definitions of a PostgreSQL database, as {@code pg_dump} prints them. */
record SchemaDump(List<Step> steps) {
  private static final String INSTALL =
      "Install PostgreSQL's client programs in the source's version or a newer one, and put them first on the PATH.";

  /**
   * Matches a quoted text, a line that is no SQL, or the end of a statement. Within a rule or an
   * atomic body, pg_dump indents the line after a semicolon, or closes the body there.
   */
  private static final Pattern TOKEN =
      Pattern.compile(
          "'[^']*'|\"[^\"]*\"|(\\$\\w*\\$)(?s:.*?)\\1|(?<remark>^(--|\\\\).*)|(?<end>;\n(?!\n?[ )]|END))",
          Pattern.MULTILINE | Pattern.UNIX_LINES);

  private static final Pattern HEADING =
      Pattern.compile("-- Name: (.*); Type: (.*); Schema: (.*); Owner: .*", Pattern.DOTALL);

  /**
   * Matches the statements about what a running migration has itself changed at the source: its
   * trigger, and the replica identities of tables. They are left out of the dump.
   */
  private static final Pattern OF_MIGRATION =
      Pattern.compile(
          "CREATE TRIGGER isochrone_migrate .*|ALTER TABLE .* (TRIGGER isochrone_migrate|REPLICA IDENTITY (FULL|NOTHING|USING INDEX .*))");

  /**
   * One statement.
   *
   * @param kind pg_dump's word for the object, such as {@code FK CONSTRAINT}
   */
  record Step(String kind, String name, String sql) {
    String subject() {
      return Ascii.toLowerCase(kind) + " " + name;
    }
  }

  /**
   * Runs {@code pg_dump}.
   *
   * @param libpq the environment variables, such as {@code PGHOST}, that name the source. Unlike
   *     arguments, other users can't read them
   * @param leftOut the schemas that are not dumped
   */
  static SchemaDump read(Map<String, String> libpq, List<String> leftOut) throws IOException {
    return read("pg_dump", libpq, leftOut);
  }

  static SchemaDump read(String program, Map<String, String> libpq, List<String> leftOut)
      throws IOException {
    ProcessBuilder command =
        new ProcessBuilder(
            program,
            "--schema-only",
            "--no-password",
            "--encoding=UTF8",
            "--lock-wait-timeout=60s",
            "--no-publications",
            "--no-subscriptions",
            "--no-tablespaces",
            "--no-toast-compression",
            "--exclude-schema=isochrone_migrate");

    leftOut.forEach(
        schema -> command.command().add("--exclude-schema=" + PublishedTable.quote(schema)));
    Map<String, String> environment = command.environment();
    // The inherited variables describe the target.
    environment.keySet().removeIf(name -> name.startsWith("PG") && !name.equals("PGPASSFILE"));
    environment.putAll(libpq);
    environment.merge("PGOPTIONS", " -c standard_conforming_strings=on", String::concat);
    environment.put("LC_ALL", "C");
    Path errors = Files.createTempFile("pg_dump", ".log");
    try {
      Process process = start(command.redirectError(errors.toFile()));
      String script = new String(process.getInputStream().readAllBytes(), UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        String message = new String(Files.readAllBytes(errors), UTF_8).strip();
        boolean isOld =
            message.contains("version mismatch") || message.contains("unrecognized option");
        throw new IOException(isOld ? "pg_dump is too old. " + INSTALL + "\n" + message : message);
      }
      return parse(script);
    } finally {
      Files.delete(errors);
    }
  }

  private static Process start(ProcessBuilder command) throws IOException {
    try {
      return command.start();
    } catch (IOException e) {
      throw new IOException("pg_dump, which reads the schema, can't be started. " + INSTALL, e);
    }
  }

  private static SchemaDump parse(String script) throws IOException {
    List<Step> steps = new ArrayList<>();
    String kind = "SETTING";
    String name = "of pg_dump";
    int start = 0;
    for (Matcher token = TOKEN.matcher(script); token.find(); ) {
      if (token.group("end") != null) {
        steps.add(new Step(kind, name, script.substring(start, token.start()).strip()));
        start = token.end();
      } else if (token.group("remark") != null
          && script.substring(start, token.start()).isBlank()) {
        Matcher heading = HEADING.matcher(token.group());
        if (heading.matches()) {
          kind = heading.group(2);
          name =
              heading.group(1)
                  + (heading.group(3).matches("-|public") ? "" : " in " + heading.group(3));
        }
        start = token.end();
      }
    }
    if (!script.substring(start).isBlank()) {
      throw new IOException("The output of pg_dump ends within the definition of " + name + ".");
    }
    return new SchemaDump(
        steps.stream().filter(step -> !OF_MIGRATION.matcher(step.sql()).matches()).toList());
  }

  /**
   * Returns a line for each statement: its hash and its subject. Comparing two fingerprints shows
   * DDL. Another version of pg_dump can give other lines.
   */
  String fingerprint() {
    return steps.stream()
        .map(step ->
            Long.toHexString(Hashing.sha256().hashString(step.sql(), UTF_8).asLong())
                + " "
                + step.subject())
        .collect(Collectors.joining("\n"));
  }

  /** Names the objects that were created, changed or dropped since an earlier fingerprint. */
  List<String> changedSince(String earlier) {
    return Sets.symmetricDifference(
            earlier.lines().collect(Collectors.toSet()),
            fingerprint().lines().collect(Collectors.toSet()))
        .stream()
        .map(line -> line.substring(line.indexOf(' ') + 1))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Creates the objects in the caller's transaction, whose search path is empty afterwards.
   *
   * @return warnings about what was left out
   */
  @CanIgnoreReturnValue
  List<Finding> restore(Connection target) throws SQLException {
    List<Finding> findings = Finding.merge(SchemaRestore.run(steps, target));
    if (findings.stream().anyMatch(Finding::isBlocking)) {
      throw new SQLException(findings.get(0).toString(), "0A000");
    }
    return findings;
  }
}
