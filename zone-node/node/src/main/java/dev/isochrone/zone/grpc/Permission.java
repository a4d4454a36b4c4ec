package dev.isochrone.zone.grpc;

import dev.isochrone.server.access.Caller;
import dev.isochrone.server.access.Demand;
import java.util.List;
import java.util.function.BiFunction;

/** How access control treats one gRPC method; {@link Permissions} has one for each. */
public sealed interface Permission {
  /** Needs no credentials. */
  record Open() implements Permission {}

  /**
   * Any caller with valid credentials. For streams that show nothing of the cluster, and for calls
   * that write their own audit records.
   */
  record KnownCaller() implements Permission {}

  /** A stream of a known caller, whose operations are checked one by one as they arrive. */
  record EachOperation() implements Permission {}

  /**
   * A method with one request.
   *
   * @param demands says what a request needs from its caller: one <b>demand</b> or more, each of
   *     which names actions that must be permitted on a target. All have the same level in the
   *     audit log
   * @param filter removes what the caller may not see from each answer
   */
  record OfRequest<Q, A>(BiFunction<RowDemands, Q, List<Demand>> demands, Filter<A> filter)
      implements Permission {}

  /** Removes parts of an answer. */
  interface Filter<A> {
    A apply(A answer, Caller caller, RowDemands demands);
  }
}
