package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.StalledWork;
import java.time.Duration;
import java.util.List;

/**
 * Converts stalls to and from protobuf. A stall is a server's report about work that does not
 * advance.
 */
public final class StallWire {
  private StallWire() {}

  public static List<StalledWork> toProto(List<Stall> stalls) {
    return stalls.stream().map(StallWire::toProto).toList();
  }

  private static StalledWork toProto(Stall stall) {
    return StalledWork.newBuilder()
        .setWhere(stall.where())
        .setSays(stall.says())
        .setLastedMillis(stall.lasted().toMillis())
        .setNext(stall.next())
        .setFailure(stall.isFailure())
        .build();
  }

  public static List<Stall> read(List<StalledWork> stalls) {
    return stalls.stream().map(StallWire::read).toList();
  }

  private static Stall read(StalledWork stall) {
    Duration lasted = Duration.ofMillis(Math.max(0, stall.getLastedMillis()));
    return new Stall(
        stall.getWhere(), stall.getSays(), lasted, stall.getNext(), stall.getFailure());
  }
}
