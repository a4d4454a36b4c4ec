package dev.isochrone.wire.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailoverPlanTest {
  private static final Region US = new Region("us");
  private static final Region ASIA = new Region("ap");
  private static final FailoverOrder ORDER = FailoverOrder.of(new Region("eu")).isolated();

  @Test
  void withHeir_allTablesHaveOneHeir_namesIt() {
    assertThat(plan(US, US).withHeir(ORDER)).isEqualTo(ORDER.to(US));
  }

  @Test
  void withHeir_heirsDiffer_movesNoTableToAnother() {
    assertThat(plan(US, ASIA).withHeir(ORDER)).isEqualTo(ORDER);
  }

  private static FailoverPlan plan(Region... heirs) {
    return new FailoverPlan(
        FailoverPlan.Stage.PLANNED,
        Stream.of(heirs)
            .map(heir -> new FailoverPlan.TableHeir(TableName.parse("rows"), Optional.of(heir), ""))
            .toList(),
        /* isControllerAnswering= */ false,
        Optional.empty(),
        0);
  }
}
