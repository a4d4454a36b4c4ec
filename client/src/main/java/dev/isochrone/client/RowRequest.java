package dev.isochrone.client;

import dev.isochrone.api.v1.Operation;
import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.client.routing.Route;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.OperationWire;
import dev.isochrone.wire.SharedHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A read or write of rows that belong to one partition.
 *
 * @param <V> the type of the answer
 */
sealed interface RowRequest<V> {
  TableName table();

  /** The row that determines the route. */
  KeyForm key();

  /**
   * Which replicas may serve the request. The table's defaults apply to everything that the request
   * does not specify.
   */
  Target target(TableSpec spec);

  /** Whether the request changes rows. */
  boolean isWrite();

  /** Whether a server may take long to answer, because it waits for other regions. */
  default boolean isAwaitingRegions() {
    return false;
  }

  /**
   * Builds the message to send.
   *
   * @param route leads to {@link #key}
   */
  Outcome<Operation.Builder> operation(RequestHeader header, Route route);

  /**
   * Decodes an answer: the value, the server's refusal, or a refusal that says why the answer is
   * invalid.
   *
   * @param route the one with which the operation was sent
   */
  Outcome<V> answer(OperationAnswer answer, SharedHeader shared, RequestId id, Route route);

  /** Returns the header of an answer. */
  AnswerHeader headerOf(V answer);

  /** Which replicas may serve the request. */
  enum Target {
    /** The home partition's leader; an attempt without an answer may have taken effect. */
    WRITE,
    /** The home partition's leader; the request can be repeated. */
    READ_AT_HOME,
    /** The leader of the row's partition in the client's region. */
    READ_IN_REGION,
    /** Any replica. */
    READ_NEAR,
    /** The nearest replica if it is fresh enough, otherwise the leader. */
    READ_NEAR_ELSE_HOME
  }

  /**
   * A write of one row, or of several rows with the same partition key.
   *
   * @param rows valid for {@link WriteRequest}
   * @param tableId refuses any other table of this name; empty if any will do
   * @param isBlock whether the rows need only share their home and partition, instead of their
   *     partition key
   */
  record Write(
      TableName table,
      OptionalInt tableId,
      List<RowWrite> rows,
      WriteConcern concern,
      boolean isBlock)
      implements RowRequest<WriteAnswer> {

    Write(TableName table, OptionalInt tableId, List<RowWrite> rows, WriteConcern concern) {
      this(table, tableId, rows, concern, /* isBlock= */ false);
    }

    @Override
    public KeyForm key() {
      return rows.get(0).key();
    }

    @Override
    public Target target(TableSpec spec) {
      return Target.WRITE;
    }

    @Override
    public boolean isWrite() {
      return true;
    }

    @Override
    public boolean isAwaitingRegions() {
      return !concern.equals(WriteConcern.HOME);
    }

    @Override
    public Outcome<Operation.Builder> operation(RequestHeader header, Route route) {
      if (tableId.isPresent() && tableId.getAsInt() != route.table().id()) {
        return Outcome.refused(
            Refusal.of(RefusalCode.NO_SUCH_TABLE, "another table has taken the name " + table));
      }
      try {
        return OperationWire.toProto(
            new WriteRequest(header, table, typedRows(route), concern, isBlock));
      } catch (RefusedException e) {
        return Outcome.refused(e.refusal());
      }
    }

    private List<RowWrite> typedRows(Route route) throws RefusedException {
      if (rows.size() == 1) {
        return List.of(withKey(route.key(), rows.get(0)));
      }
      List<RowWrite> typed = new ArrayList<>(rows.size());
      for (RowWrite write : rows) {
        Key key = route.completeKey(write.key()).orThrow();
        if (!isBlock) {
          requireSamePartitionKey(route, key, typed.size());
        }
        typed.add(withKey(key, write));
      }
      return typed;
    }

    private static RowWrite withKey(Key key, RowWrite write) {
      return write.withKey(new KeyForm.Typed(key));
    }

    /** Rejects rows with another partition key than the first one, which determined the route. */
    private static void requireSamePartitionKey(Route route, Key key, int index)
        throws RefusedException {
      TableSpec table = route.table();
      int columns = table.partitionKeyColumns();
      if (key.parts().size() != table.key().size()
          || !key.prefix(columns).equals(route.key().prefix(columns))) {
        throw Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "row[" + index + "].key: all rows of a write must have the same partition key")
            .asException();
      }
    }

    @Override
    public Outcome<WriteAnswer> answer(
        OperationAnswer answer, SharedHeader shared, RequestId id, Route route) {
      Outcome<WriteAnswer> outcome = OperationWire.writeAnswer(answer, shared, id);
      // If the caller left the region in the key empty, the client has chosen it, and the answer
      // tells the caller the complete key.
      return route.isRegionFilled()
          ? outcome.map(written -> written.withKey(route.key()))
          : outcome;
    }

    @Override
    public AnswerHeader headerOf(WriteAnswer answer) {
      return answer.header();
    }
  }

  /**
   * A read of one row.
   *
   * @param consistency empty: the table's default
   * @param stalenessMax only for bounded staleness
   * @param regions the number of regions; 0 unless the row is read from several
   * @param moment only for reads as of a time
   * @param sessionToken what the reader's session has read and written
   */
  record Read(
      TableName table,
      KeyForm key,
      Optional<Consistency> consistency,
      Optional<Duration> stalenessMax,
      int regions,
      Optional<HlcTimestamp> moment,
      Optional<SessionToken> sessionToken)
      implements RowRequest<ReadAnswer> {

    @Override
    public boolean isWrite() {
      return false;
    }

    @Override
    public boolean isAwaitingRegions() {
      return regions > 0;
    }

    @Override
    public Target target(TableSpec spec) {
      return switch (consistency.orElse(spec.placement().reads().consistency())) {
        case EVENTUAL, REGIONS -> Target.READ_NEAR;
        case REGION_STRONG -> Target.READ_IN_REGION;
        case BOUNDED_STALENESS, SESSION, SNAPSHOT, AS_OF -> Target.READ_NEAR_ELSE_HOME;
        case STRONG, LEASED -> Target.READ_AT_HOME;
      };
    }

    @Override
    public Outcome<Operation.Builder> operation(RequestHeader header, Route route) {
      RequestHeader readHeader = sessionToken.map(header::withSessionToken).orElse(header);
      return FieldPath.toOutcome(() ->
          FieldPath.of("consistency")
              .construct(() ->
                  OperationWire.toProto(
                      new ReadRequest(
                          readHeader,
                          table,
                          new KeyForm.Typed(route.key()),
                          consistency.map(
                              it -> new ReadLevel(it, stalenessMax, regions, moment))))));
    }

    @Override
    public Outcome<ReadAnswer> answer(
        OperationAnswer answer, SharedHeader shared, RequestId id, Route route) {
      return OperationWire.readAnswer(answer, shared, id);
    }

    @Override
    public AnswerHeader headerOf(ReadAnswer answer) {
      return answer.header();
    }
  }
}
