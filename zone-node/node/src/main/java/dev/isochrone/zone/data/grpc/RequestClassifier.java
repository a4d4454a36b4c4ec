package dev.isochrone.zone.data.grpc;

import dev.isochrone.api.v1.Condition;
import dev.isochrone.api.v1.Consistency;
import dev.isochrone.api.v1.GetRequest;
import dev.isochrone.api.v1.Operation;
import dev.isochrone.zone.health.stats.RequestKind;
import java.util.Locale;

/** Maps a protobuf request, even an invalid one, to the request kind it is counted as. */
final class RequestClassifier {
  private RequestClassifier() {}

  static RequestKind of(Operation operation) {
    return switch (operation.getOperationCase()) {
      case PUT -> ofPut(operation.getPut().getCondition());
      case DELETE -> ofDelete(operation.getDelete().getCondition());
      case PATCH -> RequestKind.PATCH;
      case WRITE -> RequestKind.BATCH;
      case GET -> ofGet(operation.getGet().getConsistency());
      case OPERATION_NOT_SET -> RequestKind.OTHER;
    };
  }

  static RequestKind ofPut(Condition condition) {
    return isPresent(condition) ? RequestKind.CONDITIONAL_PUT : RequestKind.PUT;
  }

  static RequestKind ofDelete(Condition condition) {
    return isPresent(condition) ? RequestKind.CONDITIONAL_DELETE : RequestKind.DELETE;
  }

  static RequestKind ofGet(Consistency consistency) {
    return switch (consistency.getLevel()) {
      case LEVEL_UNSPECIFIED, STRONG -> RequestKind.GET_STRONG;
      case LEASED -> RequestKind.GET_LEASED;
      case EVENTUAL -> RequestKind.GET_EVENTUAL;
      case REGION_STRONG -> RequestKind.GET_REGION_STRONG;
      case BOUNDED_STALENESS -> RequestKind.GET_BOUNDED_STALENESS;
      case SESSION -> RequestKind.GET_SESSION;
      case REGIONS, SNAPSHOT, AS_OF, UNRECOGNIZED -> RequestKind.GET_OTHER;
    };
  }

  private static boolean isPresent(Condition condition) {
    return condition.getIsCase() != Condition.IsCase.IS_NOT_SET;
  }

  /** The consistency that a get requests; empty if it uses the table's default. */
  static String consistency(GetRequest get) {
    return get.hasConsistency()
        ? get.getConsistency().getLevel().name().toLowerCase(Locale.ROOT)
        : "";
  }
}
