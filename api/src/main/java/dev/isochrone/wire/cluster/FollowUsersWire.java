package dev.isochrone.wire.cluster;

import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.wire.FieldPath;
import java.time.Duration;

/** Converts a table's {@link FollowUsers} to and from protobuf. */
public final class FollowUsersWire {
  private FollowUsersWire() {}

  public static dev.isochrone.api.v1.FollowUsers toProto(FollowUsers settings) {
    return dev.isochrone.api.v1.FollowUsers.newBuilder()
        .setModeValue(settings.mode().number())
        .setUnitValue(settings.unit().number())
        .setPeriodMillis(settings.period().toMillis())
        .setMajorityPercent(settings.majorityPercent())
        .setWritesMin(settings.writesMin())
        .setCoolDownMillis(settings.coolDown().toMillis())
        .setMovesPerHourMax(settings.movesPerHourMax())
        .build();
  }

  public static FollowUsers read(dev.isochrone.api.v1.FollowUsers proto, FieldPath path)
      throws RefusedException {
    FollowUsers.Mode mode =
        path.field("mode")
            .enumConstant(
                FollowUsers.Mode.values(), FollowUsers.Mode::number, proto.getModeValue());
    FollowUsers.Unit unit =
        path.field("unit")
            .enumConstant(
                FollowUsers.Unit.values(), FollowUsers.Unit::number, proto.getUnitValue());
    return path.construct(() ->
        new FollowUsers(
            mode,
            unit,
            Duration.ofMillis(proto.getPeriodMillis()),
            proto.getMajorityPercent(),
            proto.getWritesMin(),
            Duration.ofMillis(proto.getCoolDownMillis()),
            proto.getMovesPerHourMax()));
  }
}
