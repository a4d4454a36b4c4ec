package dev.isochrone.conflict.merge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.conflict.MergeProperties;
import dev.isochrone.conflict.MergedRow;
import dev.isochrone.conflict.VersionMerger;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ElementsTest extends MergeProperties<SiblingSet> {
  private static final Edits EDITS = new Edits(PatchedRow.TABLE);

  @Override
  protected List<SiblingSet> states(RandomGenerator random) {
    PatchedRow row = new PatchedRow(random);
    try {
      while (row.sentRows().size() < 8) {
        row.step();
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    return row.sentRows();
  }

  @Override
  protected SiblingSet merge(SiblingSet stored, SiblingSet arriving) {
    return ((MergedRow)
            VersionMerger.mergeRemote(ConflictPolicy.MERGE, Optional.of(stored), arriving))
        .row();
  }

  @ForSeeds(300)
  void fields_afterEachStep_equalTheModelAndEachLoserIsRecordedAtHome(long seed) throws Exception {
    PatchedRow row = new PatchedRow(RandomGeneratorFactory.of("L64X128MixRandom").create(seed));
    for (int step = 0; step < 60; step++) {
      row.step();
      for (int region = 0; region < PatchedRow.REGIONS; region++) {
        assertThat(row.fields(region)).as("step %s", step).isEqualTo(row.modelFields(region));
      }
    }
    row.replicateAll();

    assertThat(List.of(row.fields(0), row.fields(1), row.fields(2)))
        .containsOnly(row.modelFields(0));
    assertThat(row.recorded).containsAll(row.modelLosers(0));
  }

  @ForSeeds(100)
  void fallbacks_keepThePlainFieldsOfEachVersion_andHideNoValue(long seed) throws Exception {
    TableSpec defined =
        PatchedRow.TABLE.with(TableAttributes.NONE.withDefinition(Bytes.wrap(new byte[1])));
    PatchedRow row =
        new PatchedRow(RandomGeneratorFactory.of("L64X128MixRandom").create(seed), defined);
    for (int step = 0; step < 60; step++) {
      row.step();
      assertThat(row.fields(0).entrySet()).containsAll(row.modelFields(0).entrySet());
    }

    for (SiblingSet sent : row.sentRows()) {
      SiblingSet both = merge(sent, row.sentRows().get(row.sentRows().size() / 2));
      for (RowVersion version : both.versions().values()) {
        Document plain = Elements.of(version).toDocument().filter(Set.of("a", "b")::contains);
        assertThat(Elements.of(both).toDocument().fields().keySet())
            .containsAll(plain.fields().keySet());
      }
    }
  }

  @Test
  void counter_beyondInt64_becomesADecimalAndComesBack() throws Exception {
    Elements high =
        patch(Elements.NONE, 1, Patch.EMPTY.add("count", Long.MAX_VALUE).add("count", 1));

    assertThat(high.toDocument().get("count", BigDecimal.class))
        .isEqualTo(new BigDecimal("9223372036854775808"));
    assertThat(patch(high, 2, Patch.EMPTY.add("count", -1)).toDocument().fields())
        .containsEntry("count", new Value.Int64(Long.MAX_VALUE));
  }

  @Test
  void counter_ofARegionWhoseDisksWentBack_doesNotCountItsStartTwice() throws Exception {
    Elements start = patch(Elements.NONE, 1, Patch.EMPTY.add("count", 5));
    RowVersion lost = version(2, patch(start, 2, Patch.EMPTY.add("count", 2)));
    RowVersion afterRestart = version(3, patch(start, 3, Patch.EMPTY.add("count", 1)));

    assertThat(
            Elements.of(SiblingSet.of(List.of(lost, afterRestart))).toDocument().getLong("count"))
        .isEqualTo(6);
  }

  private static RowVersion version(long millis, Elements row) {
    return new RowVersion(
        new Version(0, stamp(millis)),
        /* tombstone= */ false,
        new RowVersion.WrittenBy(1, 1),
        RowVersion.CauseOf.WRITE,
        CausalContext.EMPTY.with(stamp(1)),
        row.encode());
  }

  @Test
  void set_beyondItsLimit_takesOnlyEditsThatAddNoMember() throws Exception {
    Elements full =
        patch(
            Elements.NONE,
            1,
            Patch.EMPTY.add("tags", LongStream.range(0, Edit.MEMBERS_MAX).boxed().toList()));
    Elements overfull = full.union(patch(Elements.NONE, 2, Patch.EMPTY.add("tags", "concurrent")));

    assertThat(
            refusal(
                EDITS
                    .ofPatch(Patch.EMPTY.add("tags", "new"))
                    .orThrow()
                    .applyTo(full, stamp(3), any -> true)))
        .contains("TOO_LARGE", "1000 members");
    assertThat(
            patch(overfull, 3, Patch.EMPTY.add("tags", 7).add("count", 1))
                .toDocument()
                .getList("tags", Value.class))
        .hasSize(Edit.MEMBERS_MAX + 1);
  }

  @Test
  void put_afterARead_keepsWhatArrivedSince() throws Exception {
    Elements read = patch(Elements.NONE, 1, Patch.EMPTY.add("tags", "read").set("a", 1));
    Elements stored = patch(read, 2, Patch.EMPTY.add("tags", "unread").set("b", 2));
    Edit put = EDITS.ofPut(Document.of(Map.of("tags", List.of("own"), "b", 3))).orThrow();

    Elements after = put.applyTo(stored, stamp(3), stamp(1)::equals).orThrow();

    assertThat(after.toDocument())
        .isEqualTo(Document.of(Map.of("tags", List.of("own", "unread"), "b", 3)));
    assertThat(after.lostSince(() -> stored))
        .extracting(loss -> loss.values().toDocument())
        .containsExactly(Document.of(Map.of("b", 2)));
  }

  @Test
  void edits_thatDontFitTheColumns_areRefusedByName() {
    assertThat(refusal(EDITS.ofPut(Document.of(Map.of("count", 10)))))
        .contains("count: a counter can't be assigned");
    assertThat(refusal(EDITS.ofPatch(Patch.EMPTY.add("count", 1.5))))
        .contains("count: the document has type double");
    assertThat(refusal(EDITS.ofPatch(Patch.EMPTY.add("high", "ten"))))
        .contains("high: the document has type string");
    assertThat(refusal(EDITS.ofPatch(Patch.EMPTY.add("a", 1))))
        .contains("a: not a counter, set, max or min");
    assertThat(refusal(EDITS.ofPatch(Patch.EMPTY.remove("count", 1)))).contains("count: not a set");
    assertThat(refusal(EDITS.ofPatch(Patch.EMPTY.add("tags", Map.of()))))
        .contains("tags: takes single values");
    assertThat(refusal(EDITS.ofPatch(Patch.EMPTY.set("", 1)))).contains("a field name has 0 bytes");
    assertThat(refusal(EDITS.ofPatch(Patch.EMPTY.set("other", 1))))
        .contains("other (int64): not declared");
  }

  @Test
  void encode_equalsTheGoldenFiles() throws Exception {
    Edit edit =
        EDITS
            .ofPatch(Patch.EMPTY.set("a", 7).remove("tags", "x").add("count", 5).add("tags", "y"))
            .orThrow();

    assertThat(edit.encode()).isEqualTo(golden("edit.hex"));
    assertThat(edit.applyTo(Elements.NONE, stamp(1), any -> true).orThrow().encode())
        .isEqualTo(golden("elements.hex"));
  }

  @Test
  void lostValues_ofOneWrite_addUpInAnyOrderAndReopenASettledRecord() throws Exception {
    ConflictRecord first = loss(Patch.EMPTY.set("a", 1), 5).in(ConflictRecord.State.DROPPED);
    ConflictRecord second = loss(Patch.EMPTY.set("b", 2), 4);
    ConflictRecord both = loss(Patch.EMPTY.set("a", 1).set("b", 2), 4);

    assertThat(LostValues.merged(first, second))
        .isEqualTo(LostValues.merged(second, first))
        .isEqualTo(both);
    assertThat(LostValues.merged(second, both.in(ConflictRecord.State.REPLAYED)).state())
        .isEqualTo(ConflictRecord.State.REPLAYED);
  }

  private static Bytes golden(String name) throws IOException {
    String text = Files.readString(Path.of("src/test/resources/golden", name));
    return Bytes.wrap(HexFormat.of().parseHex(text.replaceAll("#.*|\\s", "")));
  }

  private static ConflictRecord loss(Patch lost, long winner) throws RefusedException {
    StoredKey key = StoredKey.row(1, Slot.FIRST, KeyTuple.encode(Key.of("k")));
    return LostValues.record(
        key, new Elements.Loss(stamp(1), stamp(winner), patch(Elements.NONE, 1, lost)), 1);
  }

  private static Elements patch(Elements row, long millis, Patch patch) throws RefusedException {
    return EDITS.ofPatch(patch).orThrow().applyTo(row, stamp(millis), any -> true).orThrow();
  }

  private static Stamp stamp(long millis) {
    return new Stamp(HlcTimestamp.of(millis, 0), new Origin(1));
  }

  private static String refusal(Outcome<?> outcome) {
    return outcome.fold(done -> "done", refusal -> refusal.code() + " " + refusal.message());
  }
}
