package dev.isochrone.wire;

import dev.isochrone.api.v1.Operations;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.RequestHeader;
import java.util.Optional;

/**
 * The header fields that all operations of a stream share.
 *
 * @param callerRegion the client's region, if known
 * @param noForward whether servers must redirect the client instead of forwarding its requests
 * @param clientName the prefix of the client's request ids; may be empty
 */
public record StreamHeader(Optional<Region> callerRegion, boolean noForward, String clientName) {
  public static final StreamHeader EMPTY = new StreamHeader(Optional.empty(), false, "");

  /** Leaves room for the operation's number within the maximum length of a request id. */
  private static final int CALLER_CHARACTERS_MAX = 43;

  public StreamHeader {
    boolean isValid =
        clientName.length() <= CALLER_CHARACTERS_MAX && RequestHeader.isRequestId(clientName);
    if (!clientName.isEmpty() && !isValid) {
      throw new IllegalArgumentException("not a valid client name");
    }
  }

  public static Outcome<StreamHeader> fromProto(Operations.Opening opening) {
    return FieldPath.toOutcome(() -> {
      FieldPath path = FieldPath.of("opening");
      Optional<Region> region =
          path.field("caller_region").optional(opening.getCallerRegion(), Region::new);
      return path.field("request_caller")
          .construct(
              () -> new StreamHeader(region, opening.getNoForward(), opening.getRequestCaller()));
    });
  }

  public Operations.Opening toProto() {
    Operations.Opening.Builder proto =
        Operations.Opening.newBuilder()
            .setNoForward(noForward)
            .setRequestCaller(clientName)
            .setSqlColumns(true);
    callerRegion.ifPresent(region -> proto.setCallerRegion(region.name()));
    return proto.build();
  }
}
