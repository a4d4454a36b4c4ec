package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.SamplesAnswer;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.FieldPath;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Translates {@link NodeSample}s. */
public final class SampleWire {
  private SampleWire() {}

  public static SamplesAnswer toProto(List<NodeSample> samples) {
    SamplesAnswer.Builder answer = SamplesAnswer.newBuilder();
    for (NodeSample sample : samples) {
      SamplesAnswer.Sample.Builder next =
          answer
              .addSampleBuilder()
              .setAtMillis(sample.atMillis())
              .setRequestsPerSecond(sample.requestsPerSecond())
              .setMeanLatencyMillis(sample.meanLatencyMillis())
              .setDiskUsedPermille(sample.diskUsedPermille());
      sample
          .statements()
          .ifPresent(counts ->
              next.setLocalStatements(counts.local()).setRemoteStatements(counts.remote()));
      sample.lag().ifPresent(lag -> next.setLagMillis(lag.toMillis()));
      sample
          .linkBytesPerSecond()
          .forEach((peer, bytes) -> next.putLinkBytesPerSecond(peer.name(), bytes));
    }
    return answer.build();
  }

  public static Outcome<List<NodeSample>> fromProto(SamplesAnswer answer) {
    return FieldPath.toOutcome(
        "sample", () -> answer.getSampleList().stream().map(SampleWire::read).toList());
  }

  private static NodeSample read(SamplesAnswer.Sample sample) {
    Map<Region, Double> links = new HashMap<>();
    sample.getLinkBytesPerSecondMap().forEach((peer, bytes) -> links.put(new Region(peer), bytes));
    return new NodeSample(
        sample.getAtMillis(),
        sample.getRequestsPerSecond(),
        sample.getMeanLatencyMillis(),
        sample.hasLagMillis()
            ? Optional.of(Duration.ofMillis(sample.getLagMillis()))
            : Optional.empty(),
        sample.getDiskUsedPermille(),
        links,
        sample.hasLocalStatements()
            ? Optional.of(
                new NodeSample.Statements(
                    sample.getLocalStatements(), sample.getRemoteStatements()))
            : Optional.empty());
  }
}
