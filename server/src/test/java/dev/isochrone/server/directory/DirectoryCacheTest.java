package dev.isochrone.server.directory;

import static dev.isochrone.server.directory.Copies.copy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.server.encryption.RegionKeys;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryCacheTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  @TempDir private Path dir;

  /** Controllers that return one directory after another, and then always the last one. */
  private static final class Controllers implements DirectorySource {
    private final Queue<Outcome<Optional<FetchedDirectory>>> answers = new ArrayDeque<>();
    private final List<Optional<FetchedDirectory>> asked = new CopyOnWriteArrayList<>();

    synchronized Controllers thenGive(FetchedDirectory copy) {
      answers.add(Outcome.done(Optional.of(copy)));
      return this;
    }

    synchronized Controllers thenRefuse() {
      answers.add(Outcome.refused(Refusal.of(RefusalCode.HOME_UNREACHABLE, "gone")));
      return this;
    }

    synchronized boolean areDone() {
      return answers.isEmpty();
    }

    @Override
    public synchronized CompletableFuture<Outcome<Optional<FetchedDirectory>>> fetch(
        Optional<FetchedDirectory> fetchedDirectory) {
      asked.add(fetchedDirectory);
      Outcome<Optional<FetchedDirectory>> next = answers.poll();
      return CompletableFuture.completedFuture(
          next == null ? Outcome.done(Optional.empty()) : next);
    }
  }

  /** Compares the cache with a simple model that remembers the best directory. */
  @ForSeeds(40)
  void cache_neverReturnsToOlderDirectory(long seed) throws IOException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    Path file = Files.createTempDirectory(dir, "seed").resolve("directory");
    Controllers controllers = new Controllers();
    List<FetchedDirectory> expected = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      FetchedDirectory fetchedDirectory = copy(random.nextInt(1, 5), random.nextInt(1, 5));
      controllers.thenGive(fetchedDirectory);
      FetchedDirectory last = expected.isEmpty() ? null : expected.get(expected.size() - 1);
      if (last == null
          || (fetchedDirectory.globalVersion() >= last.globalVersion()
              && fetchedDirectory.regionVersion() >= last.regionVersion()
              && !fetchedDirectory.equals(last))) {
        expected.add(fetchedDirectory);
      }
    }
    List<FetchedDirectory> fetchedDirectories = new CopyOnWriteArrayList<>();

    try (DirectoryCache cache =
        DirectoryCache.open(
            file, controllers, Duration.ofNanos(1), () -> Keyring.PLAIN, fetchedDirectories::add)) {
      await().atMost(DEADLINE).until(() -> fetchedDirectories.size() == expected.size());
      await().atMost(DEADLINE).until(controllers::areDone);
      assertThat(fetchedDirectories).isEqualTo(expected);
      assertThat(cache.newest()).contains(expected.get(expected.size() - 1));
    }
    assertThat(new FetchedDirectoryFile(file).load()).contains(expected.get(expected.size() - 1));
  }

  @Test
  void open_noControllerResponds_usesSavedDirectory() throws IOException {
    Path file = dir.resolve("directory");
    new FetchedDirectoryFile(file).save(copy(4, 2));
    DirectorySource silent = fetchedDirectory -> new CompletableFuture<>();

    try (DirectoryCache cache =
        DirectoryCache.open(file, silent, Duration.ofMillis(1), () -> Keyring.PLAIN, told -> {})) {
      assertThat(cache.newest()).contains(copy(4, 2));
    }
  }

  @Test
  void refusal_keepsDirectoryAndRetries() throws IOException {
    Path file = dir.resolve("directory");
    Controllers controllers =
        new Controllers().thenGive(copy(1, 1)).thenRefuse().thenRefuse().thenGive(copy(2, 1));
    List<FetchedDirectory> fetchedDirectories = new CopyOnWriteArrayList<>();

    try (DirectoryCache cache =
        DirectoryCache.open(
            file,
            controllers,
            Duration.ofMillis(1),
            () -> Keyring.PLAIN,
            fetchedDirectories::add)) {
      await().atMost(DEADLINE).until(() -> fetchedDirectories.size() == 2);
      assertThat(cache.newest()).contains(copy(2, 1));
      await().atMost(DEADLINE).until(() -> controllers.asked.contains(Optional.of(copy(2, 1))));
    }
  }

  @Test
  void newerDirectory_isFollowedByARequestAtOnce_butFutileOnesPause() throws IOException {
    Controllers controllers =
        new Controllers().thenGive(copy(1, 1)).thenGive(copy(1, 1)).thenGive(copy(2, 1));

    try (DirectoryCache cache =
        DirectoryCache.open(
            dir.resolve("directory"),
            controllers,
            Duration.ofHours(1),
            () -> Keyring.PLAIN,
            any -> {})) {
      await()
          .atMost(DEADLINE)
          .during(Duration.ofMillis(200))
          .until(() -> controllers.asked.size() == 5);
      assertThat(cache.newest()).contains(copy(2, 1));
    }
  }

  @Test
  void directoryOfAnotherClusterOrRegion_isIgnored() throws IOException {
    ClusterId other = new ClusterId("ffffffffffffffffffffffffffffffff");
    Controllers controllers =
        new Controllers()
            .thenGive(copy(1, 1))
            .thenGive(copy(other, Copies.EU, 9, 9))
            .thenGive(copy(Copies.CLUSTER, Copies.US, 9, 9))
            .thenGive(copy(2, 2));
    List<FetchedDirectory> fetchedDirectories = new CopyOnWriteArrayList<>();

    try (DirectoryCache cache =
        DirectoryCache.open(
            dir.resolve("directory"),
            controllers,
            Duration.ofMillis(1),
            () -> Keyring.PLAIN,
            fetchedDirectories::add)) {
      await().atMost(DEADLINE).until(() -> fetchedDirectories.size() == 2);
      assertThat(cache.newest()).contains(copy(2, 2));
    }

    assertThat(fetchedDirectories).containsExactly(copy(1, 1), copy(2, 2));
  }

  @Test
  void unsavedDirectory_isNotUsed() throws IOException {
    Path file = Files.createDirectory(dir.resolve("directory")).resolve("no/such/place");
    Controllers controllers = new Controllers().thenGive(copy(1, 1));

    try (DirectoryCache cache =
        DirectoryCache.open(
            file, controllers, Duration.ofMillis(1), () -> Keyring.PLAIN, fetchedDirectory -> {})) {
      await().atMost(DEADLINE).until(() -> controllers.asked.size() > 2);
      assertThat(cache.newest()).isEmpty();
    }
  }

  @Test
  void unsavedDirectory_stillChangesTheAccessPolicy() throws IOException {
    Path file = Files.createDirectory(dir.resolve("disk")).resolve("directory");
    new FetchedDirectoryFile(file).save(copy(1, 1));
    AccessPolicy enabled =
        new AccessPolicy(1, true, new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
    CompletableFuture<Outcome<Optional<FetchedDirectory>>> answer = new CompletableFuture<>();
    try (DirectoryCache cache =
        DirectoryCache.open(
            file, known -> answer, Duration.ofMillis(1), () -> Keyring.PLAIN, any -> {})) {
      Files.move(dir.resolve("disk"), dir.resolve("gone"));

      answer.complete(Outcome.done(Optional.of(copy(2, 1).with(enabled))));

      await().atMost(DEADLINE).until(cache::newest, Optional.of(copy(1, 1).with(enabled))::equals);
    }
  }

  @Test
  void load_damagedFile_isNamed() throws IOException {
    Path file = dir.resolve("directory");
    new FetchedDirectoryFile(file).save(copy(4, 2));
    byte[] good = Files.readAllBytes(file);

    for (int i = 0; i < good.length; i++) {
      byte[] bad = good.clone();
      bad[i] ^= 0x10;
      Files.write(file, bad);
      assertThatThrownBy(() -> new FetchedDirectoryFile(file).load())
          .as("byte %d", i)
          .isInstanceOf(IOException.class)
          .hasMessageContaining(file.toString());
    }
  }

  @Test
  void supersedes_isPartialOrder() {
    assertThat(copy(2, 1).supersedes(copy(1, 1))).isTrue();
    assertThat(copy(1, 2).supersedes(copy(1, 1))).isTrue();
    assertThat(copy(1, 1).supersedes(copy(1, 1))).isFalse();
    assertThat(copy(2, 1).supersedes(copy(1, 2))).isFalse();
    assertThat(copy(1, 2).supersedes(copy(2, 1))).isFalse();
  }

  @Test
  void directoryThatLostKeys_changesOnlyTheAccessPolicy() throws Exception {
    WrappingKeyUri uri = WrappingKeys.createFile(dir.resolve("wrapping"));
    WrappingKey wrapping = WrappingKeys.open(uri, KeyServiceConfig.DEFAULT);
    DataKey second = DataKey.generate(2);
    RegionKeys one =
        RegionKeys.first(uri, DataKey.generate(1).wrap(wrapping, Copies.EU)).activating(1);
    RegionKeys two = one.adding(second.wrap(wrapping, Copies.EU)).activating(2);
    RegionKeys otherTwo =
        one.adding(DataKey.generate(2).wrap(wrapping, Copies.EU)).activating(2).activating(2);
    RegionKeys rewrapped = one.adding(second.wrap(wrapping, Copies.EU)).activating(2).activating(2);

    assertThat(isReplaced(two, Optional.empty(), 1)).isFalse();
    assertThat(isReplaced(two, Optional.of(one), 1)).isFalse();
    assertThat(isReplaced(two, Optional.of(otherTwo), 1)).isFalse();
    assertThat(isReplaced(two, Optional.of(two.retiringBefore(2)), 1)).isFalse();
    assertThat(isReplaced(two, Optional.of(two.retiringBefore(2)), 2)).isTrue();
    assertThat(isReplaced(two, Optional.of(rewrapped), 1)).isTrue();
    assertThat(isReplaced(two, Optional.of(two), 1)).isTrue();
  }

  private boolean isReplaced(RegionKeys saved, Optional<RegionKeys> next, int oldestNeeded)
      throws IOException {
    Path file = dir.resolve("directory");
    new FetchedDirectoryFile(file).save(withKeys(copy(1, 1), Optional.of(saved)));
    AccessPolicy enabled =
        new AccessPolicy(1, true, new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
    Controllers controllers = new Controllers().thenGive(withKeys(copy(2, 2), next).with(enabled));
    try (DirectoryCache cache =
        DirectoryCache.open(
            file, controllers, Duration.ofMillis(1), () -> oldestNeeded, any -> {})) {
      await()
          .pollInterval(Duration.ofMillis(5))
          .atMost(DEADLINE)
          .until(() -> controllers.asked.size() > 2);
      boolean isReplaced = DirectoryCache.readSaved(file).orElseThrow().regionVersion() == 2;

      assertThat(cache.newest().orElseThrow().access()).isEqualTo(enabled);
      assertThat(cache.newest().orElseThrow().keys())
          .isEqualTo(isReplaced ? next : Optional.of(saved));
      assertThat(cache.refusal().map(Refusal::code))
          .isEqualTo(isReplaced ? Optional.empty() : Optional.of(RefusalCode.DIRECTORY_REVERTED));
      cache.refusal().ifPresent(why -> assertThat(why.message()).contains("move the file"));
      return isReplaced;
    }
  }

  private static FetchedDirectory withKeys(FetchedDirectory copy, Optional<RegionKeys> keys) {
    return new FetchedDirectory(
        copy.directory(),
        copy.region(),
        copy.globalVersion(),
        copy.regionVersion(),
        copy.states(),
        copy.access(),
        copy.subjects(),
        copy.history(),
        keys);
  }
}
