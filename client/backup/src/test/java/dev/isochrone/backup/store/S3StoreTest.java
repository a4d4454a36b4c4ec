package dev.isochrone.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.isochrone.backup.store.FakeBucket.PutFault;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The real SDK against the answers that S3 documents. */
class S3StoreTest {
  private final FakeBucket bucket;
  private final ObjectStore store;

  S3StoreTest() throws IOException {
    bucket = new FakeBucket();
    store = bucket.open();
  }

  @AfterEach
  void stop() {
    store.close();
    bucket.close();
  }

  @ParameterizedTest
  @EnumSource
  void create_afterAFault_succeedsOnlyForTheFirstWriter(PutFault fault) throws IOException {
    bucket.putFaults.add(fault);
    assertThat(create("f/a", "first")).isTrue();
    bucket.putFaults.add(fault);
    assertThat(create("f/a", "other")).isFalse();

    assertThat(bucket.versions()).containsExactly("p/f/a first");
  }

  @Test
  void create_withEndlessConflicts_fails() {
    bucket.putFaults.addAll(Collections.nCopies(100, PutFault.CONFLICT));

    assertThatIOException().isThrownBy(() -> create("f/a", "x")).withMessageContaining("409");
  }

  @Test
  void purge_destroysOnlyDeletedObsoleteFilesOfItsFolder() throws IOException {
    createAndDelete(List.of("f/again", "f/needed", "f/old", "f/old", "g/other"));
    assertThat(create("f/again", "new")).isTrue();

    assertThat(store.purge("f", name -> !name.equals("f/needed"))).isEmpty();

    assertThat(bucket.versions())
        .contains("p/f/again new", "p/f/needed x", "p/g/other x")
        .noneMatch(version -> version.startsWith("p/f/old"));
  }

  @Test
  @Tag("ci")
  void purge_withObjectLock_keepsTheFileDeletedAndDestroysItLater() throws IOException {
    bucket.lockedKeys.add("p/f/a");
    createAndDelete(List.of("f/a", "f/b"));

    assertThat(store.purge("f", name -> true).orElseThrow()).contains("Object Lock");
    assertThat(bucket.versions()).containsExactly("p/f/a deleted", "p/f/a x");

    bucket.lockedKeys.clear();
    assertThat(store.purge("f", name -> true)).isEmpty();
    assertThat(bucket.versions()).isEmpty();
  }

  @Test
  void purge_withoutTheRightToList_warnsOnlyAfterItHasSeenAMarker() throws IOException {
    bucket.canListVersions = false;
    assertThat(store.purge("f", name -> true)).isEmpty();

    createAndDelete(List.of("f/a"));

    assertThat(store.purge("f", name -> true).orElseThrow()).contains("s3:ListBucketVersions");
  }

  private void createAndDelete(List<String> names) throws IOException {
    for (String name : names) {
      assertThat(create(name, "x")).isTrue();
      store.delete(name);
    }
  }

  private boolean create(String name, String content) throws IOException {
    return store.create(name, content.getBytes(UTF_8));
  }
}
