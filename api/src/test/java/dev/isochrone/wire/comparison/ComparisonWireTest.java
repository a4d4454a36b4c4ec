package dev.isochrone.wire.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.CompareAnswer;
import dev.isochrone.api.v1.CompareRequest;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonWireTest {
  private static final StoredKey KEY =
      StoredKey.row(3, new Slot(5), Bytes.wrap(new byte[] {2, 'a', 0, 1}));

  @Test
  void queryAndResult_roundTrip_areEqual() throws RefusedException {
    ComparisonQuery query =
        new ComparisonQuery(new Region("eu-west"), 2, new Region("us-east"), KEY.bytes());
    assertThat(ComparisonWire.fromProto(ComparisonWire.toProto(query)).orThrow()).isEqualTo(query);

    List<RowDifference> differences =
        Arrays.stream(RowDifference.Kind.values())
            .map(kind -> new RowDifference(KEY, kind))
            .toList();
    ComparedRows compared = new ComparedRows("the link is paused", 7, differences, KEY.bytes());
    assertThat(ComparisonWire.fromProto(ComparisonWire.toProto(compared)).orThrow())
        .isEqualTo(compared);
  }

  @Test
  void invalidField_isNamed() {
    assertThat(message(ComparisonWire.fromProto(CompareRequest.getDefaultInstance())))
        .startsWith("home_region: ");
    CompareAnswer.Builder answer = CompareAnswer.newBuilder();
    answer.addDifferenceBuilder().setKey(ByteString.copyFrom(KEY.bytes().shared()));
    assertThat(message(ComparisonWire.fromProto(answer.build())))
        .startsWith("difference[0].kind: ");
    answer
        .getDifferenceBuilder(0)
        .setKind(dev.isochrone.api.v1.RowDifference.Kind.MISSING)
        .setKey(ByteString.EMPTY);
    assertThat(message(ComparisonWire.fromProto(answer.build()))).startsWith("difference[0].key: ");
  }

  @Test
  void difference_asText_hasNoKey() {
    RowDifference difference = new RowDifference(KEY, RowDifference.Kind.MISSING);

    assertThat(difference.keyHash()).matches("[0-9a-f]{16}");
    assertThat(difference).hasToString("row " + difference.keyHash() + " MISSING");
  }

  private static String message(Outcome<?> outcome) {
    return outcome.<String>fold(done -> "done", refusal -> refusal.message());
  }
}
