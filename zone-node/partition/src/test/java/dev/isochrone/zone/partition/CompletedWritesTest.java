package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.FailoverHarness.FAILED_OVER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.rows.CompletedWrites;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowBlock;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.transaction.Deciders;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The old home has committed a write to row 0, which its heir lacks. */
@Tag("ci")
class CompletedWritesTest {
  private final FailoverHarness regions = new FailoverHarness();
  private final FailoverHarness.Member old = regions.old;
  private final FailoverHarness.Member heir = regions.heir;
  private final TransactionId id =
      new TransactionId(HlcTimestamp.of(1, 0), old.origin, new NodeId("a"));
  private final Mutation write =
      old.write(0, Optional.of(Entries.document(1)), Condition.None.NONE).mutations().get(0);

  @AfterEach
  void close() {
    regions.close();
  }

  /** A copy of all rows can bring the heir's newest version before its receipt. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void receipt_beforeOrAfterTheRecord_withdrawsItEverywhere(boolean isReceiptFirst) {
    HlcTimestamp committedAt = commit();
    regions.third.receive(old);
    heir.follow(FAILED_OVER);
    heir.put(0, Entries.document(2));
    if (!isReceiptFirst) {
      regions.third.receive(heir);
      assertThat(regions.third.losers()).hasSize(1);
    }

    heir.apply(receipt(id, committedAt));
    regions.converge(FAILED_OVER);

    assertThat(regions.all)
        .allSatisfy(region -> {
          assertThat(region.losers()).isEmpty();
          assertThat(region.metadata().digest()).isEqualTo(heir.metadata().digest());
        });
  }

  @Test
  void receipt_ofAnotherCommitAtTheSameTime_hidesNothing() {
    HlcTimestamp committedAt = commit();
    heir.follow(FAILED_OVER);
    heir.put(0, Entries.document(2));

    heir.apply(receipt(new TransactionId(id.began(), id.origin(), new NodeId("b")), committedAt));
    regions.converge(FAILED_OVER);

    assertThat(regions.all).allSatisfy(region -> assertThat(region.losers()).hasSize(1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lateBlock_hasARecordUnlessItNamesItsPatch(boolean isPatch) {
    var row = new RowBlock.Row(write.key(), Entries.document(1));
    RowBlock block = RowBlock.of(write.routedBy(), write.writtenBy(), List.of(row));
    old.apply(new RowCommand.Bulk(/* isHidden= */ false, isPatch, block));
    regions.third.receive(old);
    heir.follow(FAILED_OVER);
    heir.put(0, Entries.document(2));

    regions.converge(FAILED_OVER);

    assertThat(regions.all)
        .allSatisfy(region -> assertThat(region.losers()).hasSize(isPatch ? 0 : 1));
  }

  private HlcTimestamp commit() {
    var deciders =
        new Deciders(
            new OriginPartition(heir.origin, 0), Optional.empty(), 0, /* canAppeal= */ false);
    old.apply(new TransactionCommand.Prepare(id, 0, deciders, List.of(write), List.of()));
    HlcTimestamp committedAt = old.metadata().time().last().next();
    old.apply(new TransactionCommand.Decide(id, Optional.of(committedAt)));
    heir.observe(old);
    return committedAt;
  }

  private Command receipt(TransactionId of, HlcTimestamp committedAt) {
    var receipt = CompletedWrites.receiptOf(write, of, new Stamp(committedAt, old.origin));
    return new TransactionCommand.Revert(List.of(), List.of(), List.of(receipt));
  }
}
