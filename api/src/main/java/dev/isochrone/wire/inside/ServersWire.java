package dev.isochrone.wire.inside;

import dev.isochrone.api.v1.CollectAnswer;
import dev.isochrone.api.v1.CollectedFile;
import dev.isochrone.api.v1.SetLogLevelAnswer;
import dev.isochrone.api.v1.SetLogLevelRequest;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.inside.Collected.TextFile;

/** Converts log level requests and diagnostic files to and from protobuf. */
public final class ServersWire {
  private ServersWire() {}

  public static SetLogLevelRequest toProto(LogOrder order) {
    return SetLogLevelRequest.newBuilder()
        .setServer(order.server())
        .setLogger(order.logger())
        .setLevelValue(order.level().number())
        .build();
  }

  /**
   * Reads a request to set a log level. Refuses with {@code INVALID_REQUEST} if the level is
   * missing or the logger's name is invalid.
   */
  public static Outcome<LogOrder> fromProto(SetLogLevelRequest request) {
    return FieldPath.toOutcome(() -> {
      LogLevel level = level("level", request.getLevelValue());
      String logger = request.getLogger().isEmpty() ? LogOrder.OURS : request.getLogger();
      return FieldPath.of("logger")
          .construct(() -> new LogOrder(request.getServer(), logger, level));
    });
  }

  public static SetLogLevelAnswer toProto(LogOrder.Done result) {
    return SetLogLevelAnswer.newBuilder()
        .setServer(result.server())
        .setLogger(result.logger())
        .setBeforeValue(result.before().number())
        .setLevelValue(result.level().number())
        .build();
  }

  public static Outcome<LogOrder.Done> fromProto(SetLogLevelAnswer answer) {
    return FieldPath.toOutcome(() ->
        new LogOrder.Done(
            answer.getServer(),
            answer.getLogger(),
            level("before", answer.getBeforeValue()),
            level("level", answer.getLevelValue())));
  }

  private static LogLevel level(String field, int number) throws RefusedException {
    return FieldPath.of(field).enumConstant(LogLevel.values(), LogLevel::number, number);
  }

  public static CollectAnswer toProto(Collected collected) {
    CollectAnswer.Builder proto = CollectAnswer.newBuilder().setServer(collected.server());
    collected
        .files()
        .forEach(file -> proto.addFileBuilder().setName(file.name()).setText(file.text()));
    return proto.build();
  }

  public static Outcome<Collected> fromProto(CollectAnswer answer) {
    return FieldPath.toOutcome(() ->
        new Collected(
            answer.getServer(),
            FieldPath.of("file").list(answer.getFileList(), ServersWire::file)));
  }

  private static TextFile file(CollectedFile file, FieldPath path) throws RefusedException {
    return path.construct(() -> new TextFile(file.getName(), file.getText()));
  }
}
