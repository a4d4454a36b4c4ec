package dev.isochrone.chaos.workload;

import com.google.common.io.MoreFiles;
import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.run.BackupWriter;
import dev.isochrone.backup.run.ClusterSource;
import dev.isochrone.backup.run.Schedule;
import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.chaos.check.Figures;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.check.Violation;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Backs the cluster up from the drill's first region, into a temporary directory. One request of
 * this workload runs the backup for up to three rounds of a second. It counts as answered once all
 * tables can be restored to the moment at which it began.
 */
final class BackupWorkload implements WorkloadDefinition {
  private static final String NAME = "drill";
  private static final String KIND = "round";
  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final int ROUNDS_PER_REQUEST_MAX = 3;

  private final WorkloadContext context;
  private final AtomicLong writerIds = new AtomicLong();

  // Only the worker uses these fields, and the check after the worker has ended.
  private @Nullable Path directory;
  private @Nullable Archive archive;
  private @Nullable BackupWriter writer;

  BackupWorkload(WorkloadContext context) {
    this.context = context;
  }

  @Override
  public TableSpec table() {
    return context.transactionalSpec();
  }

  @Override
  public List<String> kinds() {
    return List.of(KIND);
  }

  @Override
  public List<WorkerPool.Worker> workers() {
    WorkerContext worker = context.newWorker(context.regions().get(0));
    return List.of(
        new WorkerPool.Worker(
            ROUND.multipliedBy(3),
            () -> worker.commit(KIND, new Action.Write(worker.newValue()), this::catchUp)));
  }

  private void catchUp() throws RefusedException {
    HlcTimestamp start = client().backups().catalog().at();
    List<String> problems = List.of();
    for (int round = 0; round < ROUNDS_PER_REQUEST_MAX; round++) {
      BackupWriter.Progress progress = runRound();
      if (progress.restorable().filter(moment -> moment.isAfter(start)).isPresent()) {
        return;
      }
      problems = progress.problems();
    }
    throw Refusal.of(RefusalCode.NOT_READY, "the backup is behind: " + problems).asException();
  }

  private BackupWriter.Progress runRound() throws RefusedException {
    try {
      BackupWriter open = writer == null ? openWriter() : writer;
      writer = null; // After an exception, a new one continues from the last manifest.
      BackupWriter.Progress progress = open.runRound(ROUND, new CountDownLatch(1));
      writer = open;
      return progress;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Refusal.of(RefusalCode.NOT_READY, "the drill ends").asException();
    } catch (IOException | BackupWriter.ReplacedException e) {
      throw new IllegalStateException(e);
    }
  }

  private BackupWriter openWriter() throws IOException, RefusedException {
    if (archive == null) {
      directory = Files.createTempDirectory("isochrone-drill-backup-");
      WrappingKey key = openKey(WrappingKeys.createFile(directory.resolve("key")));
      archive = Archive.openOrCreate(ObjectStore.at(directory.resolve("files").toString()), key);
    }
    Duration never = Duration.ofDays(7);
    return BackupWriter.open(
        new BackupWriter.Context(
            new ClusterSource(client(), Optional.empty()),
            NAME,
            Optional.empty(),
            new Schedule(never, never, HlcTimestamp.MIN),
            BackupWorkload::openKey,
            Ticker.system(),
            writerIds::incrementAndGet),
        archive);
  }

  private static WrappingKey openKey(WrappingKeyUri uri) {
    return WrappingKeys.open(uri, KeyServiceConfig.DEFAULT);
  }

  private IsochroneClient client() throws RefusedException {
    return context.client(context.regions().get(0));
  }

  @Override
  public List<CheckResult> check(History history) {
    try {
      Optional<String> problem =
          archive == null
              ? Optional.of("it never began")
              : archive.verify(archive.manifest(), (done, all) -> {}).stream().findFirst();
      return List.of(
          context.checkResult(
              "its files are whole",
              Verdict.of(Violation.ROW_MISSING, NAME, problem, Figures.NONE)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Deletes the backup's files, and its entry in the cluster. Otherwise {@code status} would report
   * the age of this backup for good.
   */
  @Override
  public void cleanUp() throws RefusedException {
    if (directory == null) {
      return;
    }
    try {
      MoreFiles.deleteRecursively(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (Coverage report : client().backups().readState(Coverage.ALL, Coverage::of)) {
      if (report.name().equals(NAME)) {
        var _ =
            client().table(BackupTables.STATE.toString()).delete(new KeyForm.Typed(report.key()));
      }
    }
  }
}
