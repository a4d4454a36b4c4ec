package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.Entries.LOCAL;
import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.Entries.at;
import static dev.isochrone.zone.partition.Entries.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.conflict.merge.Edit;
import dev.isochrone.conflict.merge.Edits;
import dev.isochrone.conflict.merge.Elements;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.loss.LossCommand;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Lineage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Versions of a multi-master row return to a partition that lost its log from 100 to 200 ms. */
class ReturnedVersionsTest {
  private static final Lineage.Loss LOSS =
      new Lineage.Loss(
          REMOTE, 9, at(100), /* isTooOld= */ false, new Lineage.Skipped(at(100), at(200)));

  private final PartitionStore store = Stores.inMemory();
  private final PartitionState state = new PartitionState(store);
  private long millis = 10;

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @EnumSource(
      value = ConflictPolicy.class,
      names = {"LWW", "VECTOR"})
  void restore_rowWasWrittenAfterTheStart_recordsLostVersion(ConflictPolicy policy) {
    start(policy);
    apply(Entries.write(Entries.routedBy(1, 1, 0)));
    apply(Entries.write(Entries.routedBy(1, 1, 0)));

    restore(version(150, LOCAL, CausalContext.EMPTY));

    assertThat(losers()).containsExactly(new Stamp(at(150), LOCAL));
  }

  @ParameterizedTest
  @EnumSource(
      value = ConflictPolicy.class,
      names = {"LWW", "VECTOR"})
  void restore_versionWasReplacedKnowingly_recordsNothing(ConflictPolicy policy) {
    start(policy);
    RowVersion lost = version(150, LOCAL, CausalContext.EMPTY);

    restore(version(160, REMOTE, CausalContext.EMPTY.with(lost.version().stamp())), lost, lost);

    assertThat(losers()).isEmpty();
  }

  @Test
  void restore_concurrentVersionOfPeerCameFirst_recordsLostVersion() {
    start(ConflictPolicy.LWW);

    restore(version(160, REMOTE, CausalContext.EMPTY), version(150, LOCAL, CausalContext.EMPTY));

    assertThat(losers()).containsExactly(new Stamp(at(150), LOCAL));
  }

  @Test
  void restore_counterWasIncrementedAfterTheStart_recordsLostTotalAndRefusesItsReplay()
      throws Exception {
    TableSpec table =
        new TableSpec(
            Entries.TABLE,
            TableName.parse("hits"),
            List.of(new KeyColumn("id", KeyType.INT64)),
            1,
            List.of(Column.merging("n", MergeType.COUNTER)),
            TableSpec.Placement.multiMaster(ConflictPolicy.MERGE),
            TableSpec.Versions.FIRST);
    Edit increment = new Edits(table).ofPatch(Patch.EMPTY.add("n", 1)).orThrow();
    Mutation.RoutedBy routedBy = new Mutation.RoutedBy(1, 0, 0);
    RowVersion.WrittenBy writtenBy = new RowVersion.WrittenBy(1, 1);
    Stamp lost = new Stamp(at(150), LOCAL);
    start(ConflictPolicy.MERGE);
    apply(
        Entries.write(
            new Mutation(
                key(1),
                Optional.of(increment.encode()),
                Condition.None.NONE,
                routedBy,
                writtenBy,
                Optional.empty())));

    restore(
        new RowVersion(
            new Version(0, lost),
            /* tombstone= */ false,
            writtenBy,
            RowVersion.CauseOf.WRITE,
            CausalContext.EMPTY,
            increment.applyTo(Elements.NONE, lost, any -> true).orThrow().encode()));

    assertThat(losers()).containsExactly(lost);
    apply(
        new LossCommand.EndRestore(
            LOSS.position(), state.metadata().identity().orElseThrow().layoutVersion()));
    Command replay =
        new RowCommand.Settle(new ConflictId(key(1), lost), Settlement.OVERWRITE, routedBy);
    assertThat(state.apply(new LogPosition(1, ++millis), Entries.entry(millis, replay)))
        .singleElement()
        .isInstanceOfSatisfying(
            ApplyResult.Refused.class,
            refused -> assertThat(refused.refusal().message()).contains("would count twice"));
  }

  private void start(ConflictPolicy policy) {
    ActiveRule rule =
        new ActiveRule(
            Entries.TABLE,
            1,
            0,
            TableLocality.MULTI_MASTER,
            Partitioning.HASH,
            1,
            Optional.of(policy));
    apply(Entries.INIT);
    apply(new PreambleCommand.Rule(rule));
    millis = 200;
  }

  /** Each version comes from another peer. */
  private void restore(RowVersion... versions) {
    apply(new LossCommand.RolledBack(LOSS));
    for (RowVersion version : versions) {
      Change copy =
          Change.copy(1, key(1), SiblingCodec.encode(key(1), SiblingSet.of(List.of(version))));
      apply(new LossCommand.Restore(LOSS.position(), List.of(copy)));
    }
  }

  private void apply(Command command) {
    millis++;
    assertThat(state.apply(new LogPosition(1, millis), Entries.entry(millis, command)))
        .noneMatch(ApplyResult.Refused.class::isInstance);
  }

  private List<Stamp> losers() {
    return new PartitionRows(store, state.metadata())
        .conflicts(key(1)).stream().map(conflict -> conflict.loser().version().stamp()).toList();
  }

  private static RowVersion version(long millis, Origin origin, CausalContext context) {
    return new RowVersion(
        new Version(0, new Stamp(at(millis), origin)),
        /* tombstone= */ false,
        new RowVersion.WrittenBy(1, 1),
        RowVersion.CauseOf.WRITE,
        context,
        Entries.document(millis));
  }
}
