package dev.isochrone.cli.migrate;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One run of {@code isochrone migrate}, which moves a database from PostgreSQL (the source) to
 * Isochrone (the target). It creates the schema, copies the tables, and follows the source's
 * changes through a replication slot of PostgreSQL. For the cut-over it compares the rows, and
 * closes the source's <em>fence</em>: triggers that can refuse all writes. The fence is {@code
 * OPEN} before the cut-over, {@code PAUSED} while it refuses writes for the cut-over's last steps,
 * and {@code MOVED} once it refuses them for good.
 *
 * <p>All durable state is in the two databases, and each attempt begins by reading it, so a
 * transient failure and a kill take the same path. The target's <em>progress</em> has the number of
 * copied tables, and its position in the source's WAL.
 *
 * <pre>
 * target's progress   source's fence   next step
 * none                none             check, create the schema
 * position 0          none or OPEN     publish the tables, create the slot
 * tables are missing  OPEN             take a snapshot, follow up to it, copy the missing tables
 * all are copied      OPEN             follow; or compare, and cut over
 * any                 PAUSED           open the fence: no user was told to switch
 * any                 MOVED            remove slot, publication and progress
 * </pre>
 */
final class Migration {
  enum Goal {
    FOLLOW,
    CUT_OVER,
    ABANDON
  }

  private static final int PAUSES_MAX = 3;
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration CONFIRM_INTERVAL = Duration.ofSeconds(5);

  private final SourceUrl url;
  private final Jdbc.Connector connector;
  private final Progress progress;
  private final Goal goal;

  /**
   * Whether this run has reached its databases. Until then, a failure is more likely a wrong
   * address than an outage, and is not retried.
   */
  private boolean hasConnected;

  /**
   * Whether this run has found or begun a migration at the source. If the source later has none,
   * another run has abandoned it.
   */
  private boolean hasSeenMigration;

  /**
   * How many cut-overs this run has begun. Each pauses the application's writes, so their number is
   * limited.
   */
  private int pauses;

  /**
   * The digest of the source's catalog at the last check of its schema. While it is unchanged,
   * {@code checkSchema} need not run {@code pg_dump} again.
   */
  private String checkedCatalogVersion = "";

  Migration(SourceUrl url, Jdbc.Connector connector, Progress progress, Goal goal) {
    this.url = url;
    this.connector = connector;
    this.progress = progress;
    this.goal = goal;
  }

  /** A failure that no later run can get past. */
  static InputException broken(String cause) {
    return new InputException(
        cause
            + ". Run with --abandon, which frees the source's WAL, and migrate again into an empty database");
  }

  /** Prints the findings, and returns whether a migration can begin. */
  boolean check() throws SQLException, InputException, IOException {
    try (Connection source = url.connect();
        Connection target = connector.open()) {
      List<Finding> findings = Preflight.run(source, target, url.libpq(), url.leftOut());
      for (Finding finding : findings) {
        progress.print(
            finding.isBlocking() ? "blocked" : "note",
            "%s: %s\n  %s".formatted(finding.subject(), finding.problem(), finding.nextStep()),
            Map.of(
                "subject",
                finding.subject(),
                "problem",
                finding.problem(),
                "next_step",
                finding.nextStep()));
      }
      long blocking = findings.stream().filter(Finding::isBlocking).count();
      progress.print(
          "checked",
          blocking == 0
              ? "nothing blocks the migration"
              : "findings that block the migration: " + blocking,
          Map.of("blocking", blocking));
      return blocking == 0;
    }
  }

  ExitCode run() throws SQLException, InputException, IOException, InterruptedException {
    while (true) {
      try (Source source = new Source(url)) {
        lock(source);
        source.endPause();
        return goal == Goal.ABANDON ? abandon(source) : attempt(source);
      } catch (SQLException e) {
        if (!hasConnected || !progress.mayPass(e)) {
          if (hasSeenMigration) {
            progress.print(
                "stopped",
                "the slot may still keep WAL at the source. Remove the cause and run again, or run with --abandon");
          }
          throw e;
        }
        progress.awaitRetry(e);
      }
    }
  }

  /**
   * Takes the source's lock, which admits one run at a time. A new run with {@code --cut-over} or
   * {@code --abandon} takes it from the working run, which then waits here.
   */
  private void lock(Source source) throws SQLException, InterruptedException {
    hasSeenMigration |= source.migrationId().isPresent();
    while (!source.tryLock()) {
      if (goal != Goal.FOLLOW && !hasConnected) {
        source.endLockHolder();
      } else if (progress.isDue()) {
        progress.print("waiting", "another run of isochrone migrate works on this source");
      }
      Progress.sleep(POLL);
    }
    freeSlot(source);
  }

  private static void freeSlot(Source source) throws SQLException, InterruptedException {
    while (source.endSlotReader()) {
      Progress.sleep(POLL);
    }
  }

  private ExitCode abandon(Source source) throws SQLException {
    hasConnected = true;
    if (source.fence() == Source.Fence.MOVED) {
      progress.print(
          "warning", "the source lacks all that was written to Isochrone since the cut-over");
    }
    source.remove();
    progress.print(
        "abandoned",
        "the source has no slot, publication or trigger of a migration. Isochrone keeps what was copied");
    return ExitCode.DONE;
  }

  private ExitCode attempt(Source source)
      throws SQLException, InputException, IOException, InterruptedException {
    if (source.slot().isPresent()) {
      progress.watchSlot(source); // Also warns while the target is down.
    }
    try (Target target = new Target(connector)) {
      hasConnected = true;
      if (source.fence() != Source.Fence.MOVED) {
        if (pauses == PAUSES_MAX) {
          progress.print(
              "stopped",
              "the cut-over has failed %s times. The source takes writes; remove the cause and run again"
                  .formatted(pauses));
          return ExitCode.LATER;
        } else if (!begin(source, target) || !move(source, target)) {
          return ExitCode.NEGATIVE;
        }
      }
      freeSlot(source);
      source.dropSlot();
      Jdbc.execute(source.connection(), "DROP PUBLICATION IF EXISTS isochrone_migrate");
      // If the target has no progress of this migration, an earlier run may have dropped it
      // already. The target must then have all of the source's tables.
      if (target.identity().map(Target.Identity::migrationId).equals(source.migrationId())) {
        target.dropProgress();
      } else if (!target.tables().containsAll(source.fencedTables())) {
        throw new InputException(
            "the source has been cut over to another database, or tables were dropped here since");
      }
      progress.print(
          "done", "the source has been cut over and refuses writes. Its slot is removed");
      return ExitCode.DONE;
    }
  }

  /** Prepares both sides, or checks that they belong together. False if a finding blocks. */
  private boolean begin(Source source, Target target)
      throws SQLException, InputException, IOException {
    Optional<String> sourceId = source.migrationId();
    if (sourceId.isEmpty() && hasSeenMigration) {
      throw new InputException("another run has abandoned the migration");
    } else if (sourceId.isEmpty() && target.identity().isEmpty()) {
      if (!check()) {
        return false;
      }
      progress.print("preparing", "creating the schema in Isochrone");
      target.create(dump(source));
    }
    Optional<String> targetId = target.identity().map(Target.Identity::migrationId);
    if (sourceId.isPresent() && !sourceId.equals(targetId)) {
      throw new InputException(
          "the source is being migrated to another database; name that one, or run with --abandon");
    }
    target.claim();
    long position = target.checkpoint().position();
    if (position == 0) {
      checkFingerprint(source, target);
      progress.print(
          "preparing", "publishing the tables, and waiting for the source's open transactions");
      source.prepare(targetId.orElseThrow());
      target.commit(new Target.Checkpoint(progress.watchSlot(source).confirmed(), 0));
    } else if (sourceId.isEmpty()) {
      throw new InputException(
          "the database in Isochrone has an abandoned migration, or that of another source; use an empty database");
    } else if (progress.watchSlot(source).confirmed() > position) {
      throw broken("Isochrone lacks changes that the source's slot has passed");
    }
    hasSeenMigration = true;
    progress.print(
        "warning",
        "the slot "
            + source.slotName()
            + " keeps WAL until --cut-over or --abandon, and fills the source's disk while no run follows it");
    return true;
  }

  /** Returns true after the cut-over, and false if the two sides differ. */
  private boolean move(Source source, Target target)
      throws SQLException, InputException, IOException, InterruptedException {
    List<PublishedTable> tables = PublishedTable.readAll(source.connection());
    checkSchema(source, target);
    try (Connection replication = url.connectForReplication()) {
      Follower follower = new Follower(replication, source, target, tables, progress);
      if (target.checkpoint().copiedTables() < tables.size()) {
        try (SourceSnapshot snapshot = SourceSnapshot.take(url);
            Connection reader = url.connect()) {
          follower.applyUntil(snapshot.position());
          new TableCopy(source, target, progress).run(reader, snapshot, tables);
        }
      }
      progress.print("copied", "all %s tables".formatted(tables.size()));
      follow(source, target, follower);
      if (!compare(source, follower, tables)) {
        return false;
      }
      CutOver cutOver = new CutOver(source, target, follower, progress);
      cutOver.approach();
      pauses++;
      cutOver.run(checkedCatalogVersion);
      return true;
    }
  }

  /** Catches up once before a cut-over, and otherwise until the run fails or is stopped. */
  private void follow(Source source, Target target, Follower follower)
      throws SQLException, InputException, IOException, InterruptedException {
    do {
      Duration start = progress.elapsed();
      do {
        Progress.sleep(POLL.minus(follower.catchUp()));
      } while (goal == Goal.FOLLOW && !progress.hasPassed(CONFIRM_INTERVAL, start));
      checkSchema(source, target);
      follower.confirm();
    } while (goal == Goal.FOLLOW);
  }

  /**
   * Compares all rows, and returns whether they are equal. Meanwhile the target stays at a snapshot
   * of the source, whose application goes on writing. If they are equal, it also fills the
   * materialized views.
   */
  private boolean compare(Source source, Follower follower, List<PublishedTable> tables)
      throws SQLException, InputException, InterruptedException {
    progress.print("comparing", "all rows, once the source's open transactions have ended");
    List<Comparison.Result> results =
        new Comparison(source, follower, progress).run(url, connector, tables);
    follower.confirm(); // Fails if a failover or another run has changed the rows meanwhile.
    List<Comparison.Result> different =
        results.stream().filter(result -> !result.isEqual()).toList();
    for (Comparison.Result result : different) {
      progress.print(
          "different",
          "%s, with %s rows at the source and %s in Isochrone"
              .formatted(result.table().name(), result.theirs().rows(), result.ours().rows()),
          Map.of("table", result.table().name()));
    }
    if (!different.isEmpty()) {
      progress.print(
          "stopped",
          "the source takes writes as before. Correct these tables in Isochrone, or run with --abandon");
      return false;
    }
    for (Comparison.Result result : results) {
      if (!result.theirs().equals(result.ours())) {
        progress.print(
            "warning",
            "in %s, Isochrone computes other values for some rows of the generated columns %s"
                .formatted(result.table().name(), String.join(", ", result.table().generated())),
            Map.of("table", result.table().name()));
      }
    }
    long rows = results.stream().mapToLong(result -> result.theirs().rows()).sum();
    progress.print("compared", "all %s rows are equal".formatted(rows), Map.of("rows", rows));
    try (Connection target = connector.open()) {
      ViewRefresh.run(source.connection(), target);
    }
    return true;
  }

  /**
   * Fails if DDL has changed the source's schema. The replication stream says nothing about DDL.
   */
  private void checkSchema(Source source, Target target)
      throws SQLException, InputException, IOException {
    String version = source.catalogVersion();
    if (!version.equals(checkedCatalogVersion)) {
      List<String> unfollowed = source.unfollowed();
      if (!unfollowed.isEmpty()) {
        throw schemaChanged(String.join("; ", unfollowed));
      }
      checkFingerprint(source, target);
      checkedCatalogVersion = version;
    }
  }

  private void checkFingerprint(Source source, Target target)
      throws SQLException, InputException, IOException {
    List<String> changed = dump(source).changedSince(target.identity().orElseThrow().fingerprint());
    if (!changed.isEmpty()) {
      throw schemaChanged("it has changed " + String.join(", ", changed));
    }
  }

  private static InputException schemaChanged(String change) {
    return new InputException(
        "DDL at the source: "
            + change
            + ". Undo it and run again; or run with --abandon, and migrate again into an empty database");
  }

  private SchemaDump dump(Source source) throws SQLException, IOException {
    try {
      return SchemaDump.read(url.libpq(), url.leftOut());
    } catch (IOException e) {
      Jdbc.execute(source.connection(), "SELECT 1"); // An outage is worth a retry.
      throw e;
    }
  }
}
