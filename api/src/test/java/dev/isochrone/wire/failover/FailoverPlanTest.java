package dev.isochrone.wire.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.TableName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailoverPlanTest {
  private static final Region US = new Region("us");
  private static final Region ASIA = new Region("ap");
  private static final FailoverOrder ORDER = FailoverOrder.of(new Region("eu")).isolated();

  @Test
  void withHeirs_allTablesHaveOneHeir_namesIt() {
    assertThat(plan(US, US).withHeirs(ORDER))
        .isEqualTo(ORDER.to(US).expecting(Map.of(table(0), US, table(1), US)));
  }

  @Test
  void withHeirs_heirsDiffer_movesNoTableToAnother() {
    assertThat(plan(US, ASIA).withHeirs(ORDER))
        .isEqualTo(ORDER.expecting(Map.of(table(0), US, table(1), ASIA)));
  }

  @Test
  void withHeirs_orderFollowsAnEarlierPreview_keepsItsHeirs() {
    FailoverOrder confirmed = ORDER.expecting(Map.of(table(0), ASIA, table(1), US));

    assertThat(plan(US, ASIA).withHeirs(confirmed)).isEqualTo(confirmed);
  }

  @Test
  void withHeirs_sentToTheControllers_differsFromAnOrderWithoutPreview() {
    for (FailoverOrder order :
        List.of(ORDER, plan().withHeirs(ORDER), plan(US, ASIA).withHeirs(ORDER))) {
      FailoverRequest request =
          new FailoverRequest(order, /* isDryRun= */ false, OptionalInt.empty());

      assertThat(FailoverWire.fromProto(FailoverWire.toProto(request)))
          .isEqualTo(Outcome.done(request));
    }
  }

  private static TableName table(int number) {
    return TableName.parse("rows" + number);
  }

  private static FailoverPlan plan(Region... heirs) {
    return new FailoverPlan(
        FailoverPlan.Stage.PLANNED,
        IntStream.range(0, heirs.length)
            .mapToObj(i -> new FailoverPlan.TableHeir(table(i), Optional.of(heirs[i]), ""))
            .toList(),
        /* isControllerAnswering= */ false,
        Optional.empty(),
        0);
  }
}
