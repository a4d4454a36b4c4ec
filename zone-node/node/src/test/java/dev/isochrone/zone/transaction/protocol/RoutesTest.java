package dev.isochrone.zone.transaction.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.TwoRegions;
import org.junit.jupiter.api.Test;

class RoutesTest {
  private final Routes routes = new Routes(TwoRegions.directory());

  @Test
  void ownLayout_isThatOfTheRegion() throws RefusedException {
    assertThat(routes.ownLayout(TwoRegions.EU)).isEqualTo(routes.region(TwoRegions.EU).layout());
  }

  @Test
  void ownLayout_ofRemovedRegion_refusesTheCall() {
    assertThatExceptionOfType(RefusedException.class)
        .isThrownBy(() -> routes.ownLayout(new Region("removed")))
        .extracting(RefusedException::refusal)
        .isEqualTo(DepartureRefusals.REMOVED);
  }
}
