package dev.isochrone.zone.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.SubjectScope;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.server.encryption.DataKey;
import dev.isochrone.server.encryption.EncryptionConfig;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.server.encryption.RegionKeys;
import dev.isochrone.server.encryption.RegionKeysFile;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.store.GoldenKeys;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.EncryptedEngine;
import dev.isochrone.zone.store.kv.KvBatch;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.kv.MemoryEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts without controllers, and changes of keys with fakes of the other servers. */
class NodeKeysTest {
  private static final Region REGION = new Region("eu-west");
  private static final NodeId OTHER = new NodeId("other");

  @TempDir Path directory;
  private volatile Optional<RegionKeys> stored = Optional.empty();
  private Subjects subjects = Subjects.NONE;

  @Test
  void diskKeys_goldenFile_namesItsKey() throws Exception {
    Files.write(directory.resolve("keys-in-use"), GoldenKeys.read("keys-in-use-1"));
    DiskKeys disk = DiskKeys.open(directory, /* hasData= */ true);

    disk.check(Map.of(2, GoldenKeys.key(directory)));
    assertThat(disk.oldest()).isEqualTo(2);
    assertThat(disk.hasPlainRowKeys()).as("an earlier release wrote it").isTrue();
  }

  @Test
  void fixed_missingOrOtherRegionKeys_refusesTheStart() throws Exception {
    WrappingKeyUri wrapping = WrappingKeys.createFile(directory.resolve("wrapping"));
    EncryptionConfig own = regionKeys("own", wrapping);
    NodeKeys.fixed(data(), own).close();

    assertThatThrownBy(() -> NodeKeys.fixed(data(), EncryptionConfig.DEFAULT))
        .hasMessageContaining("is encrypted with key 1");
    assertThatThrownBy(() -> NodeKeys.fixed(data(), regionKeys("other", wrapping)))
        .hasMessageContaining("was encrypted with other keys");
    NodeKeys.fixed(data(), own).close();
  }

  @Test
  void state_olderEntryArrives_isRememberedAfterARestart() throws Exception {
    EncryptionConfig config = regionKeys("own", WrappingKeys.createFile(directory.resolve("w")));
    try (NodeKeys keys = NodeKeys.fixed(data(), config)) {
      assertThat(keys.state().oldest()).isEqualTo(1);
      keys.keyring().noteUse(Keyring.PLAIN);
    }

    try (NodeKeys keys = NodeKeys.fixed(data(), config)) {
      assertThat(keys.state().oldest()).isEqualTo(Keyring.PLAIN);
    }
  }

  @Test
  void changes_waitForAllNodesExceptThoseNamed() throws Exception {
    Optional<WrappingKeyUri> uri = Optional.of(WrappingKeys.createFile(directory.resolve("w")));
    try (NodeKeys keys = follow()) {
      KeyChanges cannotUnwrap =
          changes(keys, new KeyState(0, 0, 0, /* hasPlainRowKeys= */ true, "no such file"));
      KeyChanges lacksKey = changes(keys, new KeyState(0, 0, 0, /* hasPlainRowKeys= */ true, ""));

      assertThat(refusal(cannotUnwrap.add(1, uri, Set.of()))).contains("no such file");
      assertThat(stored).isEmpty();
      assertThat(lacksKey.add(1, uri, Set.of()).join()).isEqualTo(Outcome.done(1L));
      assertThat(lacksKey.add(1, uri, Set.of()).join()).isEqualTo(Outcome.done(1L));
      assertThat(refusal(lacksKey.activate(1, Set.of()))).contains("has version 0");
      assertThat(lacksKey.activate(1, Set.of(OTHER.name())).join()).isEqualTo(Outcome.done(2L));
    }
  }

  @Test
  void addAndRewrap_keyOfASubject_isRefusedAlsoAfterItsErasure() throws Exception {
    WrappingKeyUri taken = WrappingKeys.createFile(directory.resolve("subject"));
    Subjects active =
        Subjects.NONE
            .add(
                new Subject(
                    1,
                    "c42",
                    List.of(SubjectScope.all(1)),
                    taken.toString(),
                    Bytes.wrap(new byte[1])))
            .orThrow();
    try (NodeKeys keys = follow()) {
      KeyChanges changes = changes(keys, new KeyState(0, 0, 0, /* hasPlainRowKeys= */ true, ""));
      for (Subjects each : List.of(active, active.erase("c42").orThrow())) {
        subjects = each;

        assertThat(refusal(changes.add(1, Optional.of(taken), Set.of()))).contains("a subject");
        assertThat(refusal(changes.rewrap(taken, Set.of()))).contains("a subject");
      }
    }
  }

  @Test
  void tryOut_wrappingKeyWasReplaced_isAProblem() throws Exception {
    Path file = directory.resolve("wrapping");
    stored =
        Optional.of(
            RegionKeysFile.read(
                regionKeys("own", WrappingKeys.createFile(file)).keysFile().orElseThrow()));
    try (NodeKeys keys = follow()) {
      Files.delete(file);
      WrappingKey other =
          WrappingKeys.open(WrappingKeys.createFile(file), KeyServiceConfig.DEFAULT);
      RegionKeys mixed = stored.orElseThrow().adding(DataKey.generate(2).wrap(other, REGION));

      assertThat(keys.tryOut(mixed).join().problem()).contains("is the wrong key");
    }
  }

  @Test
  void state_wrappingKeyIsLost_saysSoUntilARewrap() throws Exception {
    Path file = directory.resolve("wrapping");
    EncryptionConfig config = regionKeys("own", WrappingKeys.createFile(file));
    stored = Optional.of(RegionKeysFile.read(config.keysFile().orElseThrow()));
    try (NodeKeys keys = follow()) {
      Files.delete(file);
      WrappingKeyUri replacement = WrappingKeys.createFile(file);

      keys.runRounds(6);
      assertThat(keys.state().problem()).contains("is the wrong key");
      assertThat(keys.isFailing()).isTrue();

      var _ = changes(keys, keys.state()).rewrap(replacement, Set.of(OTHER.name())).join();
      assertThat(keys.tryOut(stored.orElseThrow()).join().problem()).isEmpty();
      keys.runRounds(1);
      assertThat(keys.isFailing()).isFalse();
    }
  }

  @Test
  void state_withoutControllers_followsTheWrappingKey() throws Exception {
    Path file = directory.resolve("wrapping");
    try (NodeKeys keys = NodeKeys.fixed(data(), regionKeys("own", WrappingKeys.createFile(file)))) {
      Path aside = Files.move(file, directory.resolve("aside"));
      keys.runRounds(6);
      assertThat(keys.state().problem()).contains("does not exist");

      Files.move(aside, file);
      keys.runRounds(1);
      assertThat(keys.state().problem()).isEmpty();
    }
  }

  @Test
  void follow_keysOfTheDiskDisappear_isAProblem() throws Exception {
    EncryptionConfig config = regionKeys("own", WrappingKeys.createFile(directory.resolve("w")));
    stored = Optional.of(RegionKeysFile.read(config.keysFile().orElseThrow()));
    List<Runnable> onChange = new ArrayList<>();
    try (NodeKeys keys =
        NodeKeys.follow(data(), EncryptionConfig.DEFAULT, () -> stored, onChange::add)) {
      RegionKeys own = stored.orElseThrow();
      stored = Optional.empty();
      onChange.forEach(Runnable::run);

      // It runs on the same thread, after the change.
      assertThat(keys.tryOut(own).join().problem()).contains("is encrypted with key 1");
      assertThat(NodeKeys.oldestNeeded(data())).isEqualTo(1);
    }
  }

  @Test
  void follow_restoredDirectoryLacksAKey_startsUnlessTheDiskHasUsedIt() throws Exception {
    WrappingKeyUri uri = WrappingKeys.createFile(directory.resolve("w"));
    RegionKeys restored = RegionKeysFile.read(regionKeys("own", uri).keysFile().orElseThrow());
    WrappingKey wrapping = WrappingKeys.open(uri, KeyServiceConfig.DEFAULT);
    RegionKeys added = restored.adding(DataKey.generate(2).wrap(wrapping, REGION));

    for (RegionKeys keys : List.of(added, restored, added.activating(2))) {
      stored = Optional.of(keys);
      follow().close();
    }

    stored = Optional.of(restored);
    assertThatThrownBy(this::follow).hasMessageContaining("is encrypted with key 2");
    stored = Optional.of(added); // Only its activation was lost.
    follow().close();
  }

  @Test
  void rewriteIfOld_fails_keepsTheOldKeyOnRecord() throws Exception {
    EncryptionConfig config = regionKeys("own", WrappingKeys.createFile(directory.resolve("w")));
    try (NodeKeys keys = NodeKeys.fixed(data(), config)) {
      keys.keyring().noteUse(Keyring.PLAIN);

      keys.rewriteIfOld(
          /* makesRuns= */ true,
          () -> {
            throw new IOException("the disk is full");
          });
      assertThat(keys.state().oldest()).isEqualTo(Keyring.PLAIN);
      keys.rewriteIfOld(/* makesRuns= */ true, () -> {});
      assertThat(keys.state().oldest()).isEqualTo(1);
    }
  }

  @Test
  void state_rowOutsideOfRuns_hasPlainRowKeysUntilARewriteMakesRuns() throws Exception {
    EncryptionConfig config = regionKeys("own", WrappingKeys.createFile(directory.resolve("w")));
    try (NodeKeys keys = NodeKeys.fixed(data(), config)) {
      assertThat(keys.state().hasPlainRowKeys()).isFalse();
      Bytes any = Bytes.wrap(new byte[8]);
      new EncryptedEngine(new MemoryEngine(), keys.keyring())
          .write(KvBatch.of(List.of(new KvChange.Put(ColumnFamily.ROWS, any, any))));
    }
    try (NodeKeys keys = NodeKeys.fixed(data(), config)) {
      assertThat(keys.state().hasPlainRowKeys()).isTrue();
      keys.keyring().noteUse(Keyring.PLAIN);
      keys.rewriteIfOld(/* makesRuns= */ false, () -> {});
      assertThat(keys.state().oldest()).isEqualTo(1);
      assertThat(keys.state().hasPlainRowKeys()).isTrue();
      keys.rewriteIfOld(/* makesRuns= */ true, () -> {});
    }
    try (NodeKeys keys = NodeKeys.fixed(data(), config)) {
      assertThat(keys.state().hasPlainRowKeys()).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 1", "2, 2", "3, 3"})
  void retire_keepsWhatADiskMayNeed(int oldest, int first) throws Exception {
    try (NodeKeys keys = follow()) {
      Bytes key = Bytes.wrap(new byte[1]);
      RegionKeys three =
          RegionKeys.first(new WrappingKeyUri.File(directory.resolve("w")), key)
              .adding(key)
              .adding(key)
              .activating(3);
      stored = Optional.of(three);

      var _ =
          changes(keys, new KeyState(three.version(), 3, oldest, /* hasPlainRowKeys= */ true, ""))
              .retire()
              .join();

      assertThat(stored.orElseThrow().wrapped().firstKey()).isEqualTo(first);
    }
  }

  private static String refusal(CompletableFuture<Outcome<Long>> change) {
    return change.join().fold(version -> "", Refusal::message);
  }

  private NodeKeys follow() throws IOException {
    return NodeKeys.follow(data(), EncryptionConfig.DEFAULT, () -> stored, task -> {});
  }

  private KeyChanges changes(NodeKeys own, KeyState other) {
    return new KeyChanges(
        own,
        new KeyChanges.Servers() {
          @Override
          public CompletableFuture<SortedMap<NodeId, Outcome<KeyState>>> survey(
              Optional<RegionKeys> trial) {
            return CompletableFuture.completedFuture(
                new TreeMap<>(Map.of(OTHER, Outcome.done(other))));
          }

          @Override
          public CompletableFuture<Outcome<Long>> store(RegionKeys keys) {
            assertThat(keys.follows(stored)).isTrue();
            stored = Optional.of(keys);
            return CompletableFuture.completedFuture(Outcome.done(keys.version()));
          }
        },
        () -> subjects);
  }

  private EncryptionConfig regionKeys(String name, WrappingKeyUri wrapping) throws Exception {
    Path file = directory.resolve(name);
    RegionKeysFile.create(file, REGION, wrapping, KeyServiceConfig.DEFAULT);
    return new EncryptionConfig(KeyServiceConfig.DEFAULT, Optional.of(file), false);
  }

  private DataDirectory data() throws IOException {
    return DataDirectory.open(directory.resolve("data"), new NodeId("self"), REGION);
  }
}
