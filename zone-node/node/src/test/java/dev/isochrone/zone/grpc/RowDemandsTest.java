package dev.isochrone.zone.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.v1.Consistency;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.Key;
import dev.isochrone.api.v1.RowWrite;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.api.v1.WriteRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.ReadLevelWire;
import dev.isochrone.zone.partition.TwoRegions;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowDemandsTest {
  @Test
  void write_manyRows_encodesOnlyTheKeysThatAreAskedFor() {
    RowWrite row = RowWrite.newBuilder().setKey(Key.newBuilder().setText("FR/1")).build();
    WriteRequest write =
        WriteRequest.newBuilder().setTable("cities").addAllRow(Collections.nCopies(9, row)).build();
    RowDemands rows = new RowDemands(TwoRegions.directory(TwoRegions.cities("FR")), () -> 0);

    assertThat(rows.write(write).keys().apply(3)).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({"300, false", "301, true"})
  void readOfThePast_olderThanFiveMinutes_needsTheActionHistory(int age, boolean needsHistory) {
    RowDemands rows =
        new RowDemands(TwoRegions.directory(TwoRegions.cities("FR")), () -> 1_000_000);
    HlcTimestamp moment = HlcTimestamp.of(1_000_000 - 1_000L * age, 0);
    Consistency asOf = ReadLevelWire.toProto(ReadLevel.asOf(moment));
    ResumeToken token =
        new ResumeToken(1, ScanRange.ALL, new ResumeToken.AtSlot(Slot.FIRST), Optional.of(moment));
    ScanRequest.Builder scan = ScanRequest.newBuilder().setTable("cities");

    assertThat(
            List.of(
                rows.get(GetRequest.newBuilder().setTable("cities").setConsistency(asOf).build()),
                rows.scan(scan.setConsistency(asOf).build()),
                rows.scan(
                    scan.setConsistency(ReadLevelWire.toProto(ReadLevel.SNAPSHOT))
                        .setResumeToken(ProtoBytes.toProto(token.encode()))
                        .build())))
        .allSatisfy(demand -> {
          assertThat(demand.actions()).contains(Action.READ);
          assertThat(demand.actions().contains(Action.HISTORY)).isEqualTo(needsHistory);
          assertThat(demand.detail()).startsWith("as of 1970-01-01T00:11:");
        });
  }
}
