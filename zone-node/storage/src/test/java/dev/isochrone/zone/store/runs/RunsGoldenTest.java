package dev.isochrone.zone.store.runs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.server.encryption.Keyring;
import dev.isochrone.zone.store.Samples;
import dev.isochrone.zone.store.checkpoint.FileOperations;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.KvChange;
import dev.isochrone.zone.store.record.Digest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the bytes of runs and of their records: docs/formats.md, section 11.1. */
class RunsGoldenTest {
  private static final List<KvChange> CONTENT =
      List.of(
          new KvChange.Put(
              ColumnFamily.ROWS,
              new RowKey(Samples.key(2), Samples.version(5)).encode(),
              Bytes.wrap(new byte[] {1, 2, 3})),
          new KvChange.Put(
              ColumnFamily.CONFLICTS, Samples.key(2).bytes(), Bytes.wrap(new byte[] {4})));

  @TempDir Path directory;

  @Test
  void runAndList_areWrittenByteForByte() throws IOException {
    RunFiles files = files();
    RunList list =
        new ListEditor(files, MergePolicy.DEFAULT, () -> {})
            .add(RunList.EMPTY, RunKeys.entriesOf(CONTENT));
    files.close();

    assertThat(files.path(1)).hasBinaryContent(golden("run-1.hex").shared());
    assertThat(list.encode()).isEqualTo(golden("run-list-1.hex"));
  }

  @Test
  void runAndList_areRead() throws IOException {
    RunFiles files = files();
    Files.write(files.path(1), golden("run-1.hex").shared());

    RunList list = RunList.decode(golden("run-list-1.hex"), files);

    assertThat(RunKeys.entriesOf(CONTENT))
        .toIterable()
        .hasSize(3)
        .allSatisfy(entry -> assertThat(list.get(entry.key())).contains(entry.value()));
    files.close();
  }

  @Test
  void list_withATableWithoutTuples_hasOneEntryForItsRow_andNamesTheTable() throws IOException {
    RunFiles files = files();
    RunList list =
        new ListEditor(files, MergePolicy.DEFAULT, () -> {})
            .add(RunList.EMPTY, RunKeys.entriesOf(List.of(), CONTENT.subList(0, 1), table -> false))
            .withoutTuplesOf(Set.of(7));
    RunList read = RunList.decode(golden("run-list-without-tuples-1.hex"), files);
    files.close();

    assertThat(list.runs().mapToLong(Run::entries).sum()).isEqualTo(1);
    assertThat(list.withStacks(List.of()).encode())
        .isEqualTo(golden("run-list-without-tuples-1.hex"));
    assertThat(read).isEqualTo(RunList.EMPTY.withoutTuplesOf(Set.of(7)));
  }

  @Test
  void scrub_isWrittenByteForByte() throws IOException {
    assertThat(new Scrub(7, Bytes.wrap(new byte[] {2}), new Digest(3, 4)).change().value())
        .isEqualTo(golden("scrub-1.hex"));
  }

  private RunFiles files() {
    return new RunFiles(directory, FileOperations.ofThisMachine(), new OpenFiles(5), Keyring.of());
  }

  private static Bytes golden(String name) throws IOException {
    String text =
        Resources.toString(Resources.getResource("golden/" + name), StandardCharsets.US_ASCII);
    return Bytes.wrap(HexFormat.of().parseHex(text.replaceAll("\\s", "")));
  }
}
