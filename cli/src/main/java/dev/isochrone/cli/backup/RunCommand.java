package dev.isochrone.cli.backup;

import com.google.common.collect.Comparators;
import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.run.BackupWriter;
import dev.isochrone.backup.run.ClusterSource;
import dev.isochrone.backup.run.Schedule;
import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.FileErrors;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.InterruptHandler;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.cli.row.MomentText;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.server.config.DurationText;
import dev.isochrone.server.encryption.WrappingKey;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code isochrone backup run}. The backup advances in <b>rounds</b>, each of which saves rows and
 * changes for a given time, and then reports its progress.
 */
@Command(
    name = "run",
    description = {
      "Backs tables, users and grants up continuously, until Ctrl-C. It continues a backup that exists.",
      "Run one for the rows without a residency domain, and one inside each domain."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone backup run --to /mnt/backup --key file:backup.key --keep 14d",
      "  isochrone backup run --to 's3://acme/eu?region=eu-west-1' --key file:eu.key --domain eu"
    })
final class RunCommand extends ClientCommand {
  private static final int STOP_SECONDS_MAX = 30;

  /** The length of a round while there is no restorable moment, or with {@code --once}. */
  private static final Duration SHORT_ROUND = Duration.ofMillis(400);

  private static final Duration PRUNE_PAUSE = Duration.ofHours(1);

  /** {@code --once} gives up after this many rounds in a row with problems. */
  private static final int TROUBLED_ROUNDS_MAX = 5;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "PLACE",
      description = "Where to keep the backup: " + BackupCommand.PLACE)
  private String place = "";

  @Option(
      names = "--domain",
      paramLabel = "DOMAIN",
      description = "Back up the rows of this residency domain (default: those without one).")
  private @Nullable String domain;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Its name in status and metrics (default: the domain, or 'default').")
  private @Nullable String name;

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      defaultValue = "30s",
      description = "How often to save the changes (default: ${DEFAULT-VALUE}).")
  private String interval = "";

  @Option(
      names = "--base-every",
      paramLabel = "DURATION",
      defaultValue = "7d",
      description = "How often to copy a table whole (default: ${DEFAULT-VALUE}).")
  private String baseEvery = "";

  @Option(
      names = "--scan-every",
      paramLabel = "DURATION",
      defaultValue = "1h",
      description =
          "How often to copy a multi-master table without history (default: ${DEFAULT-VALUE}).")
  private String scanEvery = "";

  @Option(
      names = "--keep",
      paramLabel = "DURATION",
      description = "Prune older moments every hour (default: keep all).")
  private @Nullable String keep;

  @Option(names = "--once", description = "End when the present can be restored.")
  private boolean isOnce;

  @Mixin private KeyOptions keys = new KeyOptions();

  private final CountDownLatch stop = new CountDownLatch(1);
  private TimeLimit nextPrune = TimeLimit.in(Duration.ZERO, Ticker.system());

  @Override
  protected ExitCode run() throws Exception {
    Duration length = duration("--interval", interval);
    Duration bases = duration("--base-every", baseEvery);
    Duration scans = duration("--scan-every", scanEvery);

    Optional<Duration> kept =
        keep == null ? Optional.empty() : Optional.of(duration("--keep", keep));
    WrappingKey key = keys.key(0, 1);
    try (ObjectStore store = Inputs.parse("--to: ", () -> ObjectStore.at(place))) {
      ClusterSource source = source();
      source.findAway(); // Otherwise a frozen region could use up the time of the next calls.
      HlcTimestamp start = connect().backups().catalog().at();
      BackupWriter.Context context =
          context(source, new Schedule(bases, scans, isOnce ? start : HlcTimestamp.MIN));
      requireOwnName(context, store);
      BackupWriter writer = BackupWriter.open(context, Archive.openOrCreate(store, key));
      InterruptHandler interrupt = InterruptHandler.open(stop::countDown, STOP_SECONDS_MAX);
      try (interrupt) {
        return isOnce ? catchUp(writer, start, kept) : follow(writer, length, kept);
      }

    } catch (BackupWriter.ReplacedException e) {
      throw new InputException(e.getMessage() + "; run only one for each place");
    }
  }

  private ClusterSource source() throws InputException, RefusedException {
    String text = domain;
    Optional<DomainName> own =
        text == null
            ? Optional.empty()
            : Optional.of(Inputs.parse("--domain: ", () -> new DomainName(text)));
    return new ClusterSource(connect(), own);
  }

  private BackupWriter.Context context(ClusterSource source, Schedule schedule)
      throws InputException {
    return new BackupWriter.Context(
        source,
        Objects.requireNonNullElse(name, Objects.requireNonNullElse(domain, "default")),
        source.domain(),
        schedule,
        keys.wrappingKeys(),
        Ticker.system(),
        new SecureRandom()::nextLong);
  }

  /**
   * Refuses to begin a new backup in an empty place under the name of a backup that has run before.
   * The place may be a disk that is not mounted, and the new backup would hide the old one's age.
   */
  private void requireOwnName(BackupWriter.Context context, ObjectStore store)
      throws IOException, RefusedException, InputException {
    if (Archive.isIn(store)) {
      return;
    }
    for (Coverage known : connect().backups().readState(Coverage.ALL, Coverage::of)) {
      if (known.name().equals(context.name())) {
        throw new InputException(
            "%s is empty, but a backup named %s has run before. Mount its disk, choose another --name, or give it up: isochrone delete %s %s"
                .formatted(store, known.name(), BackupTables.STATE, KeyText.format(known.key())));
      }
    }
  }

  /**
   * Runs rounds of the backup until all tables can be restored to {@code start}, for {@code
   * --once}.
   */
  private ExitCode catchUp(BackupWriter writer, HlcTimestamp start, Optional<Duration> kept)
      throws Exception {
    for (int troubled = 0; troubled < TROUBLED_ROUNDS_MAX && stop.getCount() > 0; ) {
      BackupWriter.Progress progress = writer.runRound(SHORT_ROUND, stop);
      boolean isDone =
          progress.restorable().isPresent()
              && progress.copying().isEmpty()
              && progress.upTo().isAfter(start);
      if (isDone || progress.rows() > 0 || !progress.problems().isEmpty()) {
        print(progress);
      }
      if (isDone) {
        pruneIfDue(writer, kept);
        return ExitCode.DONE;
      }
      troubled = progress.problems().isEmpty() ? 0 : troubled + 1;
    }
    return ExitCode.LATER;
  }

  /**
   * Runs rounds of the backup until Ctrl-C. Rounds are short until the backup is restorable and
   * copies no table, or has problems. If the store or the cluster is away, it waits and tries
   * again.
   */
  private ExitCode follow(BackupWriter first, Duration length, Optional<Duration> kept)
      throws Exception {
    BackupWriter writer = first;
    boolean isSteady = false;
    boolean hasFailed = false;
    while (stop.getCount() > 0) {
      try {
        writer = hasFailed ? writer.reopen() : writer;
        hasFailed = false;
        BackupWriter.Progress progress =
            writer.runRound(isSteady ? length : Comparators.min(length, SHORT_ROUND), stop);
        isSteady =
            (progress.restorable().isPresent() && progress.copying().isEmpty())
                || !progress.problems().isEmpty();
        print(progress);
        pruneIfDue(writer, kept);
      } catch (BackupException e) {
        throw e;
      } catch (IOException | RefusedException e) {
        err().println("waiting: " + FileErrors.describe(e));
        err().flush();
        hasFailed = true;
        var _ = stop.await(length.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
    return ExitCode.DONE;
  }

  private void pruneIfDue(BackupWriter writer, Optional<Duration> kept) throws IOException {
    if (kept.isPresent() && nextPrune.isExpired()) {
      nextPrune = TimeLimit.in(PRUNE_PAUSE, Ticker.system());
      int unusedFiles = Backup.read(writer.archive()).prune(kept.get());
      writer.archive().purge().ifPresent(problem -> err().println("warning: " + problem));
      err().flush();
    }
  }

  private void print(BackupWriter.Progress progress) {
    progress.problems().forEach(problem -> err().println("waiting: " + problem));
    err().flush();
    Optional<String> newest = progress.restorable().map(MomentText::time);
    Optional<String> partly = progress.restorableWithout().map(MomentText::time);
    output.printLine(
        "saved %s rows; %s%s%s"
            .formatted(
                progress.rows(),
                newest.map(time -> "restorable up to " + time).orElse("nothing is restorable yet"),
                partly
                    .map(time ->
                        ", and with %s up to %s".formatted(Backup.optionFor(progress.away()), time))
                    .orElse(""),
                progress.copying().isEmpty()
                    ? ""
                    : "; copying " + OutputValue.text(progress.copying())),
        new CommandOutput()
            .json("rows", progress.rows())
            .json("restorable_up_to", newest)
            .json("away", List.copyOf(progress.away()))
            .json("restorable_without_latest_up_to", partly)
            .json("copying", progress.copying())
            .json("problems", progress.problems())
            .toJson());
  }

  private static Duration duration(String option, String text) throws InputException {
    Duration duration = Inputs.parse(option + ": ", () -> DurationText.parse(text));
    if (duration.isZero() || duration.compareTo(TableAttributes.HISTORY_MAX) > 0) {
      throw new InputException(
          option + ": must be above 0, and at most " + TableAttributes.HISTORY_MAX.toDays() + "d");
    }
    return duration;
  }
}
