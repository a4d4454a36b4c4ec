package dev.isochrone.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.KeyTuple;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a backup in a directory, without a cluster. */
class ArchiveTest {
  @TempDir private Path dir;

  @Test
  void read_goldenBackup_hasItsRows() throws Exception {
    Backup backup = Backup.read(golden());
    SavedTable notes = backup.manifest().tablesOfUsers().get(0);
    List<String> rows = new ArrayList<>();
    for (String file : notes.chains().get(0).fileNames()) {
      for (SavedRows.Row row : backup.archive().readRows(file).rows()) {
        rows.add(
            KeyText.format(KeyTuple.decode(row.key()))
                + (row.payloads().isEmpty()
                    ? " deleted"
                    : " " + DocumentCodec.decode(row.payloads().get(0)).getLong("n")));
      }
    }

    assertThat(rows).containsExactly("a 1", "a 2", "a deleted");
    assertThat(backup.newest().directory().table(notes.spec().id())).contains(notes.spec());
    assertThat(backup.moments().asRanges()).hasSize(1);
  }

  @Test
  void commit_ofAWriterThatHasMissedManifests_fails() throws Exception {
    Archive archive = golden();
    Manifest old = archive.manifest();
    for (int i = 0; i < 4; i++) {
      assertThat(archive.commit(archive.manifest().after(archive.manifest(), 7))).isTrue();
    }

    assertThat(archive.commit(old.after(old, old.writer())))
        .as("a number that was deleted")
        .isFalse();
    assertThat(archive.commit(old.after(archive.manifest(), 7))).isTrue();
    assertThat(archive.manifest().writer()).isEqualTo(7);
  }

  @Test
  void prune_withUncommittedFiles_deletesOnlyThoseOfEarlierWriters() throws Exception {
    Archive archive = golden();
    Manifest manifest = archive.manifest();
    Chain chain = manifest.tablesOfUsers().get(0).chains().get(0);
    SavedRows rows = new SavedRows(chain.upTo(), List.of());
    String ofWriter = Iterables.getLast(archive.add(chain, manifest.writer(), rows).fileNames());
    String ofOther = Iterables.getLast(archive.add(chain, manifest.writer() + 1, rows).fileNames());

    assertThat(Backup.read(archive).prune(Duration.ZERO)).isEqualTo(1);

    assertThat(dir.resolve(ofWriter)).exists();
    assertThat(dir.resolve(ofOther)).doesNotExist();
    assertThat(archive.verify(archive.manifest(), (done, files) -> {})).isEmpty();
    assertThat(Backup.read(archive).moments().isEmpty()).isFalse();
  }

  @Test
  void commit_afterTheDirectoryHasVanished_beginsNoSecondBackup() throws Exception {
    Archive archive = golden();
    Manifest manifest = archive.manifest();
    Files.move(dir.resolve("manifests"), dir.resolve("away"));

    assertThatThrownBy(() -> archive.commit(manifest.after(manifest, 7)))
        .hasMessageContaining("mounted");
    assertThat(archive.findManifest()).isEmpty();
  }

  private Archive golden() throws IOException {
    return GoldenBackups.unpack("backup-1.txt", dir);
  }
}
