package dev.isochrone.server.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.backup.TableSet;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how changes of tables reach a node and its disk. */
class TableChangesTest {
  @TempDir private Path dir;
  private final FetchedDirectory first =
      change(Copies.copy(1, 1), IntStream.rangeClosed(1, 200).toArray());

  @Test
  void answer_callerHasEarlierTables_hasOnlyTheChange() throws RefusedException {
    SentDirectories sent = new SentDirectories();
    TableSet received =
        TableSetWire.apply(TableSet.NONE, sent.answer(first, from(TableSet.NONE)).getTables());
    FetchedDirectory later = change(change(first, 5, 201), -7);

    FetchAnswer answer = sent.answer(later, from(received));
    TableSet next = TableSetWire.apply(received, answer.getTables());

    assertThat(answer.getSerializedSize()).isLessThan(1_000);
    assertThat(FetchedDirectoryWire.read(answer, next, DirectoryAnnex.read(answer.getAnnex())))
        .isEqualTo(later);
    assertThat(next.byName().get(name(6))).isSameAs(received.byName().get(name(6)));
    assertThat(sent.answer(later, FetchRequest.getDefaultInstance()))
        .isEqualTo(FetchedDirectoryWire.toProto(later));
  }

  @Test
  void answer_callerHasOtherTablesUnderASentVersion_replacesThem() throws RefusedException {
    SentDirectories sent = new SentDirectories();
    TableSet lost = change(first, 201).tableSet();
    FetchedDirectory second = change(first, 202);

    for (FetchedDirectory copy : List.of(second, change(second, 203))) {
      assertThat(TableSetWire.apply(lost, sent.answer(copy, from(lost)).getTables()))
          .isEqualTo(copy.tableSet());
    }
  }

  @Test
  void append_manyChanges_writesLittleAndBoundsTheFile() throws IOException {
    FetchedDirectoryFile file = new FetchedDirectoryFile(path());
    file.append(first);
    byte[] whole = Files.readAllBytes(path());
    FetchedDirectory copy = change(first, -3, 4);
    file.append(copy);

    assertThat(Files.readAllBytes(path())).startsWith(whole).hasSizeLessThan(whole.length + 1_000);
    assertThat(file.load()).contains(copy);

    var large =
        new FetchedDirectory.States(Bytes.wrap(new byte[200_000]), Bytes.EMPTY, Bytes.EMPTY);
    for (int id = 10; id < 22; id++) {
      copy = change(copy, large, id);
      file.append(copy);
      assertThat(file.load()).contains(copy);
      assertThat(Files.size(path())).isLessThan(1_500_000);
    }
  }

  @Test
  void annex_isSentAndStoredOnlyWhenItChanges() throws IOException {
    SentDirectories sent = new SentDirectories();
    FetchedDirectoryFile file = new FetchedDirectoryFile(path());
    var large =
        new FetchedDirectory.States(Bytes.EMPTY, Bytes.wrap(new byte[200_000]), Bytes.EMPTY);
    FetchedDirectory second = change(first, large);
    FetchedDirectory third = change(second, large, 201);
    ReceivedDirectory annex =
        ReceivedDirectory.of(sent.answer(second, from(TableSet.NONE)).getAnnex());
    FetchRequest request =
        from(second.tableSet()).toBuilder().setKnownAnnex(annex.digest()).build();
    file.append(first);
    file.append(second);
    long size = Files.size(path());
    file.append(third);

    assertThat(Files.size(path())).isBetween(size, size + 1_000);
    assertThat(file.load()).contains(third);
    assertThat(sent.answer(third, request).getSerializedSize()).isLessThan(1_000);
    assertThat(sent.answer(third, request).hasAnnex()).isFalse();
    assertThat(sent.answer(change(third), request).hasAnnex()).isTrue();
  }

  @Test
  void load_lastChangeIsTorn_ignoresIt_butRefusesEarlierDamage() throws IOException {
    FetchedDirectoryFile file = new FetchedDirectoryFile(path());
    FetchedDirectory second = change(Copies.copy(1, 1), 1);
    FetchedDirectory third = change(second, 2);
    file.append(Copies.copy(1, 1));
    file.append(second);
    int intact = (int) Files.size(path());
    file.append(third);
    byte[] all = Files.readAllBytes(path());

    for (int at = 0; at < intact - Integer.BYTES; at += 3) {
      byte[] damaged = all.clone();
      damaged[at] ^= 0x10;
      Files.write(path(), damaged);
      assertThatThrownBy(file::load).hasMessageContaining("is damaged");
    }
    for (int end = intact; end < all.length - 2 * Integer.BYTES; end += 3) {
      for (int length : List.of(end, all.length)) {
        Files.write(path(), Arrays.copyOf(Arrays.copyOf(all, end), length));
        assertThat(file.load()).contains(second);
      }
    }
    new FetchedDirectoryFile(path()).append(third);
    assertThat(file.load()).contains(third);
  }

  @Test
  void append_accessHasChanged_leavesNothingOfTheFormerDirectory() throws IOException {
    FetchedDirectoryFile file = new FetchedDirectoryFile(path());
    FetchedDirectory next =
        change(first)
            .with(new AccessPolicy(1, true, new TreeMap<>(), new TreeSet<>(), new TreeSet<>()));
    file.append(first);
    file.append(next);

    new FetchedDirectoryFile(dir.resolve("fresh")).save(next);
    assertThat(path()).hasSameBinaryContentAs(dir.resolve("fresh"));
  }

  private Path path() {
    return dir.resolve("directory");
  }

  private static FetchRequest from(TableSet known) {
    return FetchRequest.newBuilder()
        .setKnownGlobal(known.version())
        .setKnownTables(TableSetWire.checksum(known))
        .build();
  }

  /** Creates or changes tables, and drops those with negated ids. History keeps three versions. */
  private static FetchedDirectory change(FetchedDirectory copy, int... ids) {
    return change(copy, FetchedDirectory.States.NONE, ids);
  }

  private static FetchedDirectory change(
      FetchedDirectory copy, FetchedDirectory.States states, int... ids) {
    int version = (int) copy.globalVersion() + 1;
    SharedMap<TableName, TableSpec> tables = copy.tableSet().byName();
    for (int id : ids) {
      tables = id < 0 ? tables.without(name(-id)) : tables.with(name(id), table(id, version));
    }
    Directory old = copy.directory();
    Directory next = new Directory(version, old.cluster(), old.regions(), tables);
    TableHistory history =
        copy.history().plus(version, HlcTimestamp.MIN, old.sqlTables(), next.sqlTables());
    return new FetchedDirectory(
        next,
        copy.region(),
        version,
        1,
        states,
        copy.access(),
        copy.subjects(),
        history.after(version - 3L),
        copy.keys());
  }

  private static TableSpec table(int id, int version) {
    return new TableSpec(
        id,
        name(id),
        List.of(new KeyColumn("k", KeyType.TIMESTAMP)),
        1,
        List.of(),
        TableSpec.Placement.multiMaster(ConflictPolicy.VECTOR),
        new TableSpec.Versions(1, version, 1));
  }

  private static TableName name(int id) {
    return TableName.parse("t" + id);
  }
}
