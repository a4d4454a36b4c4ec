package dev.isochrone.wire.cluster;

import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.wire.FieldPath;
import java.time.Duration;
import java.util.Optional;

/** Converts the attributes of tables to and from protobuf. The directory stores this form, too. */
public final class TableAttributesWire {
  private TableAttributesWire() {}

  /** Omits attributes that are off, so that a new one does not change the bytes of older tables. */
  public static dev.isochrone.api.v1.TableAttributes toProto(TableAttributes attributes) {
    return toProto(
        new TableAttributes.Change(
            Optional.of(attributes.history()).filter(window -> !window.isZero()),
            Optional.of(attributes.isTransactional()).filter(isOn -> isOn)));
  }

  public static dev.isochrone.api.v1.TableAttributes toProto(TableAttributes.Change change) {
    var proto = dev.isochrone.api.v1.TableAttributes.newBuilder();
    change.history().map(Duration::toSeconds).ifPresent(proto::setHistorySeconds);
    change.isTransactional().ifPresent(proto::setTransactional);
    return proto.build();
  }

  /** Reads the attributes that the message names, and takes the others from {@code before}. */
  public static TableAttributes read(
      dev.isochrone.api.v1.TableAttributes proto, TableAttributes before, FieldPath path)
      throws RefusedException {
    return path.construct(
        () ->
            new TableAttributes(
                proto.hasHistorySeconds()
                    ? Duration.ofSeconds(proto.getHistorySeconds())
                    : before.history(),
                proto.hasTransactional() ? proto.getTransactional() : before.isTransactional()));
  }
}
