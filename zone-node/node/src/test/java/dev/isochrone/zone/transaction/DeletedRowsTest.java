package dev.isochrone.zone.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Reply;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that scan past deleted rows. */
class DeletedRowsTest extends BankFixture {
  private static final ScanRange ASIA = ScanRange.of(Key.of(TwoRegions.ASIA.name()));

  @ParameterizedTest
  @CsvSource({"3, true", "4, false"})
  void scan_repeated_sendsTombstonesOnlyBelowLevel4(int formatLevel, boolean areSent) {
    banks.formatLevel = formatLevel;
    HlcTimestamp deleted = done(commit(deleteInAsia())).time();
    done(scanAsia(banks.eu.begin()));
    Call scan = banks.sent.stream().filter(Call.Scan.class::isInstance).findFirst().orElseThrow();

    Reply.Rows again = (Reply.Rows) done(banks.asia.serve(0, scan, banks.deadline()));

    assertThat(again.rows().stream().anyMatch(row -> RecordCodec.isTombstone(row.row().record())))
        .isEqualTo(areSent);
    assertThat(again.since()).isEqualTo(deleted);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void scan_deleterAlsoChangedAnEarlierRead_isAConflict(boolean areSkipped) {
    Transaction reader = banks.eu.begin();
    done(get(reader, /* lock= */ false, ann));
    Transaction deleter = deleteInAsia();
    put(deleter, ann, 20);
    done(commit(deleter));
    if (areSkipped) {
      done(scanAsia(banks.eu.begin()));
    }

    assertThat(codeOf(scanAsia(reader))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
  }

  @Test
  void commit_scannedRowWasDeletedAndIsSkipped_isAConflict() {
    Transaction reader = banks.eu.begin();
    assertThat(done(scanAsia(reader)).rows()).hasSize(1);
    put(reader, ann, 20);
    done(commit(deleteInAsia()));
    assertThat(done(scanAsia(banks.eu.begin())).rows()).isEmpty();

    assertThat(done(scanAsia(reader)).rows()).hasSize(1);
    assertThat(codeOf(commit(reader))).isEqualTo(RefusalCode.TRANSACTION_CONFLICT);
  }

  /** Deletes Chen and 39 others of that partition. The caller commits. */
  private Transaction deleteInAsia() {
    Transaction deleter = banks.eu.begin();
    for (int i = 0; i < 40; i++) {
      done(
          deleter.write(
              name(banks.account(TwoRegions.ASIA, 0, i)), Optional.empty(), banks.deadline()));
    }
    return deleter;
  }

  private CompletableFuture<Outcome<Transaction.Page>> scanAsia(Transaction reader) {
    return reader.scan(TwoBanks.ACCOUNTS, ASIA, Bytes.EMPTY, 100, banks.deadline());
  }
}
