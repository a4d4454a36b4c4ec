package dev.isochrone.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Region;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AwayRegionsTest {
  private static final Region A = new Region("region-a");
  private static final Region B = new Region("region-b");
  private static final Region C = new Region("region-c");

  @Test
  void find_regionIsDeadOrCutOffInAnyDirection_namesIt() {
    assertThat(find(Map.of(A, Set.of(C), B, Set.of(C)))).containsExactly(C);
    assertThat(find(Map.of(A, Set.of(C), B, Set.of(C), C, Set.of(A, B)))).containsExactly(C);
    assertThat(find(Map.of(A, Set.of(), B, Set.of(), C, Set.of(A, B)))).containsExactly(C);
  }

  @Test
  void find_onlyTheBackupOrOneLinkIsCutOff_namesNone() {
    assertThat(find(Map.of(A, Set.of()))).isEmpty();
    assertThat(find(Map.of(A, Set.of(C), B, Set.of(), C, Set.of(A)))).isEmpty();
    assertThat(find(Map.of(A, Set.of(B), B, Set.of(A)))).isEmpty();
    assertThat(find(Map.of())).isEmpty();
  }

  @Test
  void find_allLinksAreBroken_namesNone() {
    assertThat(find(Map.of(A, Set.of(B, C), B, Set.of(C), C, Set.of(A, B)))).isEmpty();
  }

  private static Set<Region> find(Map<Region, Set<Region>> broken) {
    return AwayRegions.find(Set.of(A, B, C), broken);
  }
}
