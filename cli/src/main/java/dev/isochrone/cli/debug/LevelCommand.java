package dev.isochrone.cli.debug;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.wire.inside.LogLevel;
import dev.isochrone.wire.inside.LogOrder;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code isochrone log level}. */
@Command(
    name = "level",
    description = {
      "Changes the log level of a running server, for all of its code or for one package"
          + " or class.",
      "The change lasts until the server restarts.",
      "Levels, from least to most output: error, warn, info, debug, trace."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone log level eu-west-a debug",
      "  isochrone log level eu-west-a dev.isochrone.replication trace",
      "  isochrone log level eu-west-controller info"
    })
final class LevelCommand extends ClientCommand {
  private static final String LIMIT =
      "only Isochrone, Ratis and Xodus log below info; other libraries would print secrets";

  @Parameters(
      index = "0",
      paramLabel = "SERVER",
      description = "The id of a node or controller, or the host:port of a controller.")
  private String server = "";

  @Parameters(
      index = "1..*",
      arity = "1..2",
      paramLabel = "[LOGGER] LEVEL",
      hideParamSyntax = true,
      description = "The package or class (default: dev.isochrone) and the new level.")
  private List<String> loggerAndLevel = List.of();

  @Override
  protected ExitCode run() throws Exception {
    LogOrder order = order();
    LogOrder.Done done = connect().diagnostics().setLogLevel(order);
    boolean isLimited =
        order.level().compareTo(LogLevel.INFO) > 0 && !LogOrder.mayBeVerbose(order.logger());
    output.print(
        new CommandOutput()
            .add("server", "server", done.server())
            .add("logger", "logger", done.logger())
            .text("level", done.level().word() + ", previously " + done.before().word())
            .json("before", done.before().word())
            .json("level", done.level().word())
            .add("note", "note", Optional.of(LIMIT).filter(note -> isLimited)));
    return ExitCode.DONE;
  }

  private LogOrder order() throws InputException {
    if (loggerAndLevel.size() > 2) {
      throw new InputException(
          "expected SERVER [LOGGER] LEVEL, but there are too many values after SERVER: "
              + loggerAndLevel);
    }
    String levelName = loggerAndLevel.get(loggerAndLevel.size() - 1);
    LogLevel level =
        LogLevel.of(levelName)
            .orElseThrow(() ->
                new InputException(
                    levelName + " is not a log level; use error, warn, info, debug or trace"));
    return Inputs.parse(
        loggerAndLevel.get(0) + ": ",
        () ->
            new LogOrder(
                server, loggerAndLevel.size() == 2 ? loggerAndLevel.get(0) : LogOrder.OURS, level));
  }
}
