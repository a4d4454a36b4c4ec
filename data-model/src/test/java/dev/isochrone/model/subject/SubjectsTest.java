package dev.isochrone.model.subject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubjectsTest {
  private static final Bytes WRAPPED = Bytes.wrap(new byte[100]);
  private static final Subject FRANCE = subject(1, scope(7, "FR"));

  @Test
  void ofRow_matchesTheWholeFirstValueOrTheTable() throws Exception {
    Subject table = subject(2, SubjectScope.all(8));
    Subjects subjects = Subjects.NONE.add(FRANCE).orThrow().add(table).orThrow();

    assertThat(subjects.ofRow(row(7, "FR"))).contains(FRANCE);
    assertThat(subjects.ofRow(row(8, "FR"))).contains(table);
    assertThat(subjects.ofRow(row(7, "FRA"))).isEmpty();
    assertThat(subjects.ofRow(row(9, "FR"))).isEmpty();
  }

  @Test
  void add_repeatedWithAnotherDataKey_keepsTheFirst() throws Exception {
    Subjects subjects = Subjects.NONE.add(FRANCE).orThrow();
    Subject again =
        new Subject(
            9, FRANCE.name(), FRANCE.scopes(), FRANCE.wrappingKey(), Bytes.wrap(new byte[1]));

    assertThat(subjects.add(again).orThrow().all()).containsExactly(FRANCE);
  }

  @Test
  void add_rowsNameOrKeyOfAnother_isRefusedAlsoAfterItsErasure() throws Exception {
    Subjects active = Subjects.NONE.add(FRANCE).orThrow();
    Subjects erased = active.erase(FRANCE.name()).orThrow();
    List<SubjectScope> other = List.of(scope(7, "DE"));

    for (Subjects subjects : List.of(active, erased)) {
      assertThat(refusal(subjects, subject(2, scope(7, "FR")))).contains("belong to subject s1");
      assertThat(refusal(subjects, subject(2, SubjectScope.all(7))))
          .contains("belong to subject s1");
      assertThat(refusal(subjects, new Subject(2, "s2", other, FRANCE.wrappingKey(), WRAPPED)))
          .contains("needs its own");
      assertThat(refusal(subjects, new Subject(2, "s1", other, "file:/2", WRAPPED)))
          .startsWith("subject s1");
    }
    assertThat(refusal(erased, FRANCE)).contains("was erased");
    assertThat(erased.withId(1).orElseThrow().wrappedKey()).isEqualTo(Bytes.EMPTY);
  }

  @Test
  void add_beyondTheLimits_isRefused() throws Exception {
    Subjects full =
        new Subjects(
            IntStream.range(0, Subjects.COUNT_MAX)
                .mapToObj(i -> subject(i, scope(7, "v" + i)))
                .toList());

    assertThat(SubjectCodec.decodeAll(SubjectCodec.encode(full))).isEqualTo(full);
    assertThat(refusal(full, subject(-1, scope(7, "FR")))).contains("at most 1000 subjects");
    assertThat(refusal(Subjects.NONE, FRANCE.withWrappedKey(Bytes.wrap(new byte[1 << 20]))))
        .contains("400 KiB");
  }

  @Test
  void sealedPayload_isNoDocument() {
    Bytes sealed = new SealedPayload(1, WRAPPED).encode();

    assertThatThrownBy(() -> DocumentCodec.decode(sealed)).isInstanceOf(FormatException.class);
    assertThatThrownBy(() -> DocumentCodec.fromVerifiedRecord(sealed))
        .isInstanceOf(FormatException.class);
    assertThatThrownBy(
            () -> DocumentCodec.encode(SealedPayload.toPlaceholder(row(7, "FR"), sealed)))
        .isInstanceOf(FormatException.class);
  }

  private static String refusal(Subjects subjects, Subject added) {
    return subjects.add(added).fold(done -> "accepted", Refusal::message);
  }

  private static Subject subject(long id, SubjectScope scope) {
    return new Subject(id, "s" + id, List.of(scope), "file:/" + id, WRAPPED);
  }

  private static SubjectScope scope(int table, String value) {
    return SubjectScope.of(table, Key.of(new KeyPart.Text(value)));
  }

  private static StoredKey row(int table, String value) {
    return StoredKey.row(
        table,
        new Slot(0),
        KeyTuple.encode(Key.of(new KeyPart.Text(value), new KeyPart.Text("x"))));
  }
}
