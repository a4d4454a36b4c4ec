package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.ListBackendsAnswer;
import dev.isochrone.api.internal.v1.SqlBackend;
import dev.isochrone.api.internal.v1.SqlLock;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.activity.Backend;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.sql.activity.SessionActivity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Translates a node's backends to the messages of {@code ListBackends}, and back. A <b>backend</b>
 * is a row of {@code pg_stat_activity}: a session, or a transaction without a known session, here
 * with its locks. Times travel as milliseconds since 1970, with 0 for none.
 */
final class BackendMessages {
  private BackendMessages() {}

  static ListBackendsAnswer toAnswer(List<Backend> backends) {
    return ListBackendsAnswer.newBuilder()
        .addAllBackends(Lists.transform(backends, BackendMessages::toMessage))
        .build();
  }

  private static SqlBackend toMessage(Backend backend) {
    SessionActivity.Now now = backend.now();
    SqlBackend.Builder message =
        SqlBackend.newBuilder()
            .setPid(backend.pid())
            .setType(backend.type())
            .setUser(backend.user())
            .setDatabase(backend.database())
            .setStart(backend.start().toEpochMilli())
            .setApplication(now.application())
            .setState(now.state())
            .setStateStart(now.since().toEpochMilli())
            .setTransactionStart(now.transactionStart().orElse(Instant.EPOCH).toEpochMilli())
            .setStatementStart(now.statementStart().orElse(Instant.EPOCH).toEpochMilli())
            .setShape(now.shape())
            .addAllOwners(toBytes(backend.locks().owners()))
            .addAllBlockers(toBytes(backend.locks().blockers()));
    for (LockState.Lock lock : backend.locks().locks()) {
      message.addLocks(
          SqlLock.newBuilder()
              .setKind(lock.kind().name())
              .setObject(lock.object())
              .setMode(lock.mode())
              .setIsGranted(lock.isGranted()));
    }
    return message.build();
  }

  private static List<ByteString> toBytes(List<TransactionId> ids) {
    return Lists.transform(ids, id -> ByteString.copyFrom(id.write(new ByteWriter()).toArray()));
  }

  static Outcome<List<Backend>> read(NodeId node, ListBackendsAnswer answer) {
    try {
      List<Backend> backends = new ArrayList<>();
      for (SqlBackend message : answer.getBackendsList()) {
        backends.add(readBackend(node, message));
      }
      return Outcome.done(backends);
    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(RefusalCode.CORRUPT, "its answer is malformed: " + e.getMessage()));
    }
  }

  private static Backend readBackend(NodeId node, SqlBackend message) throws FormatException {
    var now =
        new SessionActivity.Now(
            message.getApplication(),
            message.getState(),
            Instant.ofEpochMilli(message.getStateStart()),
            readTime(message.getTransactionStart()),
            readTime(message.getStatementStart()),
            message.getShape());
    var locks =
        new LockState(
            readIds(message.getOwnersList()),
            readIds(message.getBlockersList()),
            message.getLocksList().stream().flatMap(lock -> readLock(lock).stream()).toList());
    return new Backend(
        node.name(),
        message.getPid(),
        message.getType(),
        message.getUser(),
        message.getDatabase(),
        Instant.ofEpochMilli(message.getStart()),
        now,
        locks);
  }

  private static Optional<LockState.Lock> readLock(SqlLock lock) {
    return Arrays.stream(LockState.Kind.values())
        .filter(kind -> kind.name().equals(lock.getKind()))
        .findAny()
        .map(kind ->
            new LockState.Lock(kind, lock.getObject(), lock.getMode(), lock.getIsGranted()));
  }

  private static Optional<Instant> readTime(long millis) {
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  private static List<TransactionId> readIds(List<ByteString> encoded) throws FormatException {
    List<TransactionId> ids = new ArrayList<>();
    for (ByteString id : encoded) {
      ids.add(TransactionId.read(new ByteReader(Bytes.wrap(id.toByteArray()))));
    }
    return ids;
  }
}
