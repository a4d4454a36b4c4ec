package dev.isochrone.conflict.merge;

import dev.isochrone.conflict.MergedRow;
import dev.isochrone.conflict.NewVersion;
import dev.isochrone.conflict.SiblingLimits;
import dev.isochrone.conflict.VersionMerger;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Three regions that patch, put and delete one row, and exchange it. Beside the row, a slow model
 * keeps every write with all writes that its region had seen, and derives each field from these.
 */
final class PatchedRow {
  static final int REGIONS = 3;
  static final TableSpec TABLE =
      new TableSpec(
          1,
          TableName.parse("rows"),
          List.of(new KeyColumn("id", KeyType.STRING)),
          1,
          List.of(
              Column.merging("count", MergeType.COUNTER),
              Column.merging("tags", MergeType.SET),
              Column.merging("high", MergeType.MAX),
              Column.merging("low", MergeType.MIN),
              new Column("a", ValueType.INT64),
              new Column("b", ValueType.INT64)),
          TableSpec.Placement.multiMaster(ConflictPolicy.MERGE),
          TableSpec.Versions.FIRST);

  private enum Verb {
    ADD,
    REMOVE,
    SET,
    PUT,
    DELETE
  }

  /** A write of one field. It is equal only to itself. */
  private static final class Write {
    final Stamp stamp;
    final Verb verb;
    final String field;
    final long value;
    final Set<Write> seen;

    Write(Stamp stamp, Verb verb, String field, long value, Set<Write> seen) {
      this.stamp = stamp;
      this.verb = verb;
      this.field = field;
      this.value = value;
      this.seen = Set.copyOf(seen);
    }

    boolean undoes(Write earlier) {
      boolean isSameField = field.equals(earlier.field);
      return seen.contains(earlier)
          && switch (verb) {
            case DELETE -> true;
            case PUT -> !earlier.field.equals("count");
            case SET -> isSameField;
            case ADD, REMOVE -> isSameField && field.equals("tags") && value == earlier.value;
          };
    }
  }

  private record Sent(SiblingSet row, Set<Write> writes) {}

  private final RandomGenerator random;
  private final Edits edits;
  private final List<Optional<SiblingSet>> rows = new ArrayList<>();
  private final List<Set<Write>> known = new ArrayList<>();
  private final List<List<Sent>> outboxes = new ArrayList<>();
  private final int[][] cursors = new int[REGIONS][REGIONS];
  private final long[] clockMillis = {50, 30, 10};

  /** The writes whose own region has found that they lost. */
  final Set<Stamp> recorded = new HashSet<>();

  PatchedRow(RandomGenerator random) {
    this(random, TABLE);
  }

  PatchedRow(RandomGenerator random, TableSpec table) {
    this.edits = new Edits(table);
    this.random = random;
    for (int i = 0; i < REGIONS; i++) {
      rows.add(Optional.empty());
      known.add(new HashSet<>());
      outboxes.add(new ArrayList<>());
    }
  }

  void step() throws Exception {
    int region = random.nextInt(REGIONS);
    if (random.nextBoolean()) {
      replicate(random.nextInt(REGIONS), region);
      return;
    }
    String field = TABLE.columns().get(random.nextInt(TABLE.columns().size())).name();
    List<Verb> verbs =
        switch (field) {
          case "count" -> List.of(Verb.ADD, Verb.ADD, Verb.ADD, Verb.DELETE);
          case "tags" -> List.of(Verb.ADD, Verb.ADD, Verb.REMOVE, Verb.SET);
          case "high", "low" -> List.of(Verb.ADD, Verb.ADD, Verb.SET);
          default -> List.of(Verb.SET, Verb.SET, Verb.SET, Verb.PUT);
        };
    write(region, verbs.get(random.nextInt(verbs.size())), field, random.nextInt(-1, 3));
  }

  private void write(int region, Verb verb, String field, long value) throws Exception {
    Optional<SiblingSet> stored = rows.get(region);
    long after = stored.map(row -> row.context().latest().millis()).orElse(0L);
    clockMillis[region] = Math.max(clockMillis[region], after) + 1 + random.nextInt(3);
    Stamp stamp = new Stamp(HlcTimestamp.of(clockMillis[region], 0), new Origin(region + 1));
    Optional<Bytes> payload = Optional.empty();
    if (verb != Verb.DELETE) {
      Edit edit = Edit.decode(edit(verb, field, value).orThrow().encode());
      payload = Optional.of(edit.applyTo(elements(stored), stamp, any -> true).orThrow().encode());
    }
    CausalContext context = stored.map(SiblingSet::context).orElse(CausalContext.EMPTY);
    NewVersion version =
        new NewVersion(
            stamp,
            payload,
            new RowVersion.WrittenBy(1, 1),
            Optional.of(context),
            RowVersion.CauseOf.WRITE);
    MergedRow merged =
        (MergedRow)
            VersionMerger.mergeLocal(
                ConflictPolicy.MERGE, stored, version, SiblingLimits.forRegions(REGIONS));
    rows.set(region, Optional.of(merged.row()));
    known.get(region).add(new Write(stamp, verb, field, value, known.get(region)));
    outboxes.get(region).add(new Sent(merged.row(), Set.copyOf(known.get(region))));
  }

  private Outcome<Edit> edit(Verb verb, String field, long value) {

    return switch (verb) {
      case ADD -> edits.ofPatch(Patch.EMPTY.add(field, value));
      case REMOVE -> edits.ofPatch(Patch.EMPTY.remove(field, value));
      case SET ->
          edits.ofPatch(Patch.EMPTY.set(field, field.equals("tags") ? List.of(value) : value));
      case PUT -> edits.ofPut(Document.of(Map.of(field, value)));
      case DELETE -> throw new AssertionError();
    };
  }

  private void replicate(int from, int to) throws FormatException {
    if (from == to || cursors[from][to] == outboxes.get(from).size()) {
      return;
    }
    Sent sent = outboxes.get(from).get(cursors[from][to]++);
    Elements before = elements(rows.get(to));
    rows.set(
        to,
        Optional.of(
            ((MergedRow) VersionMerger.mergeRemote(ConflictPolicy.MERGE, rows.get(to), sent.row()))
                .row()));
    known.get(to).addAll(sent.writes());
    elements(rows.get(to)).lostSince(() -> before).stream()
        .map(Elements.Loss::loser)
        .filter(loser -> loser.origin().number() == to + 1)
        .forEach(recorded::add);
  }

  void replicateAll() throws FormatException {
    for (int from = 0; from < REGIONS; from++) {
      for (int to = 0; to < REGIONS; to++) {
        for (int i = 0; i < outboxes.get(from).size(); i++) {
          replicate(from, to);
        }
      }
    }
  }

  private static Elements elements(Optional<SiblingSet> row) throws FormatException {
    return row.isEmpty() ? Elements.NONE : Elements.of(row.get());
  }

  List<SiblingSet> sentRows() {
    return outboxes.stream().flatMap(List::stream).map(Sent::row).toList();
  }

  Map<String, Value> fields(int region) throws FormatException {
    return elements(rows.get(region)).toDocument().fields();
  }

  Map<String, Value> modelFields(int region) {
    Set<Write> all = known.get(region);
    Map<String, Object> fields = new HashMap<>();
    for (String field : List.of("a", "b")) {
      standing(all, field)
          .reduce((older, newer) -> newer)
          .ifPresent(last -> fields.put(field, last.value));
    }
    List<Long> tags = standing(all, "tags").map(write -> write.value).distinct().sorted().toList();
    if (!tags.isEmpty()) {
      fields.put("tags", tags);
    }
    counted(all, "count").reduce(Long::sum).ifPresent(sum -> fields.put("count", sum));
    counted(all, "high").max().ifPresent(max -> fields.put("high", max));
    counted(all, "low").min().ifPresent(min -> fields.put("low", min));
    return Document.of(fields).fields();
  }

  /** The values that no writer has replaced, but that differ from the visible one. */
  List<Stamp> modelLosers(int region) {
    Map<String, Value> visible = modelFields(region);
    return Stream.of("a", "b")
        .flatMap(field -> standing(known.get(region), field))
        .filter(write -> !new Value.Int64(write.value).equals(visible.get(write.field)))
        .map(write -> write.stamp)
        .toList();
  }

  /** The writes of a value that no write has undone, the oldest first. */
  private static Stream<Write> standing(Set<Write> all, String field) {
    return all.stream()
        .filter(write ->
            write.field.equals(field) && write.verb != Verb.REMOVE && write.verb != Verb.DELETE)
        .filter(write -> all.stream().noneMatch(other -> other.undoes(write)))
        .sorted(Comparator.comparing(write -> write.stamp));
  }

  /** A region's last addition also keeps the earlier ones that counted in that region then. */
  private static LongStream counted(Set<Write> all, String field) {
    Map<Origin, Write> last = new HashMap<>();
    standing(all, field).forEach(write -> last.put(write.stamp.origin(), write));
    return last.values().stream().flatMapToLong(PatchedRow::withEarlier);
  }

  private static LongStream withEarlier(Write write) {
    Optional<Write> previous =
        standing(write.seen, write.field)
            .filter(other ->
                write.verb == Verb.ADD && other.stamp.origin().equals(write.stamp.origin()))
            .reduce((older, newer) -> newer);
    return LongStream.concat(
        LongStream.of(write.value), previous.stream().flatMapToLong(PatchedRow::withEarlier));
  }
}
