package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Lists;
import dev.isochrone.api.internal.v1.RunDomainWorkRequest;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.spill.ValueCodec;
import dev.isochrone.sql.store.DomainWork;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.zone.sql.SqlErrors;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Converts {@link DomainWork} to and from protobuf. That is the work which a transaction with DDL
 * sends to a node in another residency domain, because the gateway may not read the rows there. Its
 * steps are tasks on the rows of a table, such as validating an index, and edits of the schema. In
 * the message, an edit is a step without a kind.
 */
final class DomainWorkWire {
  private DomainWorkWire() {}

  static RunDomainWorkRequest.Builder toProto(DomainWork work) {
    var request = RunDomainWorkRequest.newBuilder().setDatabase(work.database());
    for (DomainWork.Step step : work.steps()) {
      if (step instanceof DomainWork.Task task) {
        request
            .addStepsBuilder()
            .setKind(task.kind().name())
            .setTableOid(task.tableOid())
            .setArguments(
                ProtoBytes.toProto(
                    ValueCodec.writeRow(new ByteWriter(), new Object[] {task.arguments()})
                        .toBytes()));
      } else if (step instanceof DomainWork.Edited edit) {
        request
            .addStepsBuilder()
            .addAllCreated(Lists.transform(edit.created(), TableWire::toProto))
            .addAllChanged(Lists.transform(edit.changed(), TableWire::toProto))
            .addAllDropped(Lists.transform(edit.dropped(), TableWire::toProto));
      }
    }
    return request;
  }

  /**
   * Decodes the work with an empty set of domains, so the receiver does not pass it on to further
   * domains.
   */
  static DomainWork fromProto(RunDomainWorkRequest request) {
    return new DomainWork(
        Set.of(),
        request.getDatabase(),
        request.getStepsList().stream().map(DomainWorkWire::step).toList());
  }

  private static DomainWork.Step step(RunDomainWorkRequest.Step step) {
    if (step.getKind().isEmpty()) {
      return new DomainWork.Edited(
          tables(step.getCreatedList()),
          tables(step.getChangedList()),
          tables(step.getDroppedList()));
    }
    ByteReader in = new ByteReader(Bytes.wrap(step.getArguments().toByteArray()));
    return new DomainWork.Task(
        DomainWork.Kind.valueOf(step.getKind()),
        step.getTableOid(),
        (List<?>) Objects.requireNonNull(ValueCodec.readRow(in, 1)[0]));
  }

  private static List<TableSpec> tables(List<dev.isochrone.api.v1.Table> tables) {
    return tables.stream().map(TableWire::fromProto).map(SqlErrors::valueOf).toList();
  }
}
