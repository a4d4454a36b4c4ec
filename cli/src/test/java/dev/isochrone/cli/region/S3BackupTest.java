package dev.isochrone.cli.region;

import static dev.isochrone.cli.region.Outcomes.done;
import static dev.isochrone.cli.region.Outcomes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.local.FreePorts;
import dev.isochrone.testing.InstalledTools;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockLegalHoldStatus;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/** A backup process and a real store, SeaweedFS, which are both killed. */
@Tag("full")
class S3BackupTest {
  private static final Map<String, String> CREDENTIALS =
      Map.of(
          "AWS_ACCESS_KEY_ID",
          "isochrone",
          "AWS_SECRET_ACCESS_KEY",
          "only-for-tests",
          "AWS_EC2_METADATA_DISABLED",
          "true");

  @TempDir private Path dir;

  @Test
  void backUp_whileStoreAndWritersDie_stopsNoWritesAndRestoresAll() throws Exception {
    int port = FreePorts.baseFor(1);
    String place = "s3://backups/of/test?endpoint=http://127.0.0.1:" + port;
    String backUp = "backup run --to " + place + " KEY --interval 300ms";
    try (Killable store = startStore(port);
        S3Client s3 = connect(port);
        BackedUpCluster cluster = new BackedUpCluster(dir, "eu-west")) {
      cluster.runAll("table create notes --key id:int64 --pinned eu-west\nput notes 1 {}");
      createBucket(s3, /* hasLock= */ false);
      assertSucceeds(cluster.start(backUp + " --once", CREDENTIALS));
      try (Killable first = cluster.start(backUp, CREDENTIALS)) {
        done(cluster.run("put notes 2 {}"));
        cluster.awaitCovered();
        store.kill();
        done(cluster.run("put notes 3 {}"));
        eventually(() -> assertThat(first.output()).contains("waiting: s3://backups/of/test/"));
        store.start();
        cluster.awaitCovered();
        try (Killable second = cluster.start(backUp, CREDENTIALS)) {
          assertThat(first.await()).isEqualTo(ExitCode.INPUT.number());
          assertThat(second.output())
              .contains("another process has taken over")
              .doesNotContain("only-for-tests");
          done(cluster.run("put notes 4 {}"));
        }
      }
      assertSucceeds(cluster.start(backUp + " --once --keep 1h", CREDENTIALS));

      assertSucceeds(
          cluster.start("restore --from " + place + " KEY --table notes --as back", CREDENTIALS));
      assertThat(cluster.rows("back")).containsOnlyKeys("1", "2", "3", "4");
    }
  }

  @Test
  void prune_inABucketWithObjectLock_destroysOldVersionsOnceTheyAreFree() throws Exception {
    int port = FreePorts.baseFor(1);
    String place = "s3://backups/p?region=us-east-1&endpoint=http://127.0.0.1:" + port + " KEY";
    Killable store = startStore(port);
    try (store;
        S3Client s3 = connect(port);
        BackedUpCluster cluster = new BackedUpCluster(dir, "eu-west")) {
      cluster.runAll("table create notes --key id:int64 --pinned eu-west\nput notes 1 {}");
      createBucket(s3, /* hasLock= */ true);
      assertSucceeds(cluster.start("backup run --once --to " + place, CREDENTIALS));
      ObjectVersion rows = versions(s3, "p/rows/").versions().get(0);
      hold(s3, rows, ObjectLockLegalHoldStatus.ON);
      cluster.runAll("table drop notes --yes --purge");
      cluster.runAll("table create kept --key id:int64 --pinned eu-west\nput kept 2 {}");

      Killable held = cluster.start("backup run --once --keep 1ms --to " + place, CREDENTIALS);
      assertSucceeds(held);
      assertThat(held.output()).contains("keeps versions of pruned files: Object Lock");
      hold(s3, rows, ObjectLockLegalHoldStatus.OFF);
      assertSucceeds(cluster.start("backup run --once --keep 1ms --to " + place, CREDENTIALS));

      assertThat(versions(s3, "p/").deleteMarkers()).isEmpty();
      assertThat(versions(s3, "p/").versions())
          .allMatch(ObjectVersion::isLatest)
          .noneMatch(version -> version.key().equals(rows.key()));
      assertSucceeds(cluster.start("restore --table kept --as back --from " + place, CREDENTIALS));
      assertThat(cluster.rows("back")).containsOnlyKeys("2");
    }
  }

  private static ListObjectVersionsResponse versions(S3Client s3, String prefix) {
    return s3.listObjectVersions(list -> list.bucket("backups").prefix(prefix));
  }

  private static void hold(S3Client s3, ObjectVersion file, ObjectLockLegalHoldStatus status) {
    s3.putObjectLegalHold(put ->
        put.bucket("backups")
            .key(file.key())
            .versionId(file.versionId())
            .legalHold(hold -> hold.status(status)));
  }

  private static void assertSucceeds(Killable command) throws IOException, InterruptedException {
    try (command) {
      assertThat(command.await()).as("%s", command.output()).isZero();
    }
  }

  private static S3Client connect(int port) {
    return S3Client.builder()
        .endpointOverride(URI.create("http://127.0.0.1:" + port))
        .forcePathStyle(true)
        .region(Region.US_EAST_1)
        .credentialsProvider(() -> AwsBasicCredentials.create("isochrone", "only-for-tests"))
        .build();
  }

  private static void createBucket(S3Client s3, boolean hasLock) {
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() ->
            s3.createBucket(create -> create.bucket("backups").objectLockEnabledForBucket(hasLock))
                != null);
  }

  private Killable startStore(int port) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                InstalledTools.find("weed").toString(),
                "server",
                "-s3",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-s3.port.iceberg=0"));
    command.add("-dir=" + Files.createDirectory(dir.resolve("store")));
    for (String part : List.of("s3", "master", "volume", "filer")) {
      command.addAll(
          List.of(
              "-%s.port=%s".formatted(part, port++), "-%s.port.grpc=%s".formatted(part, port++)));
    }
    return new Killable(dir.resolve("store.log"), command, CREDENTIALS);
  }
}
