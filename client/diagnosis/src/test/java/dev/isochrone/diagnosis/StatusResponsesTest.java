package dev.isochrone.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import org.junit.jupiter.api.Test;

class StatusResponsesTest {
  @Test
  void isIsolated_needsMostOthersOfTheRegion() {
    assertThat(isIsolatedIfSuspectedBy("eu-west-b", "us-east-a")).isFalse();
    assertThat(isIsolatedIfSuspectedBy("eu-west-b", "eu-west-c")).isTrue();
  }

  private static boolean isIsolatedIfSuspectedBy(String... nodes) {
    StatusResponses responses = new HealthyCluster().suspected("eu-west-a", nodes).responses();
    return responses.isIsolated(responses.find(new NodeId("eu-west-a")).orElseThrow());
  }
}
