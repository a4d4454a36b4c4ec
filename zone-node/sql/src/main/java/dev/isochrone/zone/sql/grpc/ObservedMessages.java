package dev.isochrone.zone.sql.grpc;

import com.google.common.base.Enums;
import com.google.common.collect.Lists;
import dev.isochrone.api.internal.v1.ListStatementsAnswer;
import dev.isochrone.api.internal.v1.SqlStatement;
import dev.isochrone.sql.activity.Footprint;
import dev.isochrone.sql.activity.ObservedStatement;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Translates observed statements to the messages of {@code ListStatements}, and back. An observed
 * statement counts the calls of one statement at one node, and has its footprint: how it finds and
 * writes rows. The advice on localities works from these.
 */
final class ObservedMessages {
  private ObservedMessages() {}

  static ListStatementsAnswer toAnswer(List<ObservedStatement> statements) {
    return ListStatementsAnswer.newBuilder()
        .addAllStatements(Lists.transform(statements, ObservedMessages::toMessage))
        .build();
  }

  private static SqlStatement toMessage(ObservedStatement statement) {
    SqlStatement.Builder message =
        SqlStatement.newBuilder()
            .setUser(statement.user())
            .setShape(statement.shape())
            .setCalls(statement.calls())
            .setEmptyCalls(statement.emptyCalls());
    for (Footprint.Read read : statement.footprint().reads()) {
      message.addReads(
          SqlStatement.Read.newBuilder()
              .setTable(read.table())
              .putAllGroups(read.groups())
              .setIsByUniqueValue(read.isByUniqueValue()));
    }
    for (Footprint.Write write : statement.footprint().writes()) {
      message.addWrites(
          SqlStatement.Write.newBuilder()
              .setTable(write.table())
              .setVerb(write.verb().name())
              .addAllColumns(write.columns()));
    }
    return message.build();
  }

  static List<ObservedStatement> read(ListStatementsAnswer answer) {
    return answer.getStatementsList().stream().map(ObservedMessages::read).toList();
  }

  private static ObservedStatement read(SqlStatement message) {
    Footprint footprint =
        new Footprint(
            message.getReadsList().stream().map(ObservedMessages::read).toList(),
            message.getWritesList().stream().map(ObservedMessages::read).toList());
    return new ObservedStatement(
        message.getUser(),
        message.getShape(),
        message.getCalls(),
        message.getEmptyCalls(),
        footprint);
  }

  private static Footprint.Read read(SqlStatement.Read message) {
    return new Footprint.Read(
        message.getTable(), Map.copyOf(message.getGroupsMap()), message.getIsByUniqueValue());
  }

  private static Footprint.Write read(SqlStatement.Write message) {
    return new Footprint.Write(
        message.getTable(),
        Enums.getIfPresent(Footprint.Verb.class, message.getVerb()).or(Footprint.Verb.UPDATE),
        Set.copyOf(message.getColumnsList()));
  }
}
