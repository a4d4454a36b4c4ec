package dev.isochrone.cli;

import dev.isochrone.cli.access.AuthCommand;
import dev.isochrone.cli.access.GrantCommand;
import dev.isochrone.cli.access.LoginCommand;
import dev.isochrone.cli.access.LogoutCommand;
import dev.isochrone.cli.access.RevokeCommand;
import dev.isochrone.cli.access.RoleCommand;
import dev.isochrone.cli.access.UserCommand;
import dev.isochrone.cli.access.WhoAmICommand;
import dev.isochrone.cli.audit.AuditCommand;
import dev.isochrone.cli.backup.BackupCommand;
import dev.isochrone.cli.backup.RestoreCommand;
import dev.isochrone.cli.balancer.BalancerCommand;
import dev.isochrone.cli.bench.BenchCommand;
import dev.isochrone.cli.bench.TrainCommand;
import dev.isochrone.cli.certificate.CertCommand;
import dev.isochrone.cli.chaos.ChaosCommand;
import dev.isochrone.cli.command.CommandGroup;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.FileErrors;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Program;
import dev.isochrone.cli.conflict.ConflictsCommand;
import dev.isochrone.cli.conflict.LostCommand;
import dev.isochrone.cli.debug.DebugCommand;
import dev.isochrone.cli.debug.LogCommand;
import dev.isochrone.cli.demo.DemoCommand;
import dev.isochrone.cli.encryption.EncryptionCommand;
import dev.isochrone.cli.feed.FeedCommand;
import dev.isochrone.cli.feed.WatchCommand;
import dev.isochrone.cli.home.HomeCommand;
import dev.isochrone.cli.local.LocalCommand;
import dev.isochrone.cli.migrate.MigrateCommand;
import dev.isochrone.cli.node.ScaleCommand;
import dev.isochrone.cli.output.EscapingWriter;
import dev.isochrone.cli.output.OutputException;
import dev.isochrone.cli.output.StandardOutput;
import dev.isochrone.cli.partition.HotCommand;
import dev.isochrone.cli.partition.PartitionCommand;
import dev.isochrone.cli.region.LeaderCommand;
import dev.isochrone.cli.region.RegionCommand;
import dev.isochrone.cli.relocation.RelocationCommand;
import dev.isochrone.cli.replication.ReplicationCommand;
import dev.isochrone.cli.replication.VerifyCommand;
import dev.isochrone.cli.row.BatchCommand;
import dev.isochrone.cli.row.DeleteCommand;
import dev.isochrone.cli.row.EraseCommand;
import dev.isochrone.cli.row.GetCommand;
import dev.isochrone.cli.row.HistoryCommand;
import dev.isochrone.cli.row.LevelOption;
import dev.isochrone.cli.row.PatchCommand;
import dev.isochrone.cli.row.PutCommand;
import dev.isochrone.cli.row.RowPrinter;
import dev.isochrone.cli.row.ScanCommand;
import dev.isochrone.cli.row.WhereCommand;
import dev.isochrone.cli.server.ControllerCommand;
import dev.isochrone.cli.server.DevCommand;
import dev.isochrone.cli.server.DirectoryCommand;
import dev.isochrone.cli.server.InitCommand;
import dev.isochrone.cli.server.NodeCommand;
import dev.isochrone.cli.shell.ShellCommand;
import dev.isochrone.cli.sql.LocalityCommand;
import dev.isochrone.cli.sql.RightsCommand;
import dev.isochrone.cli.sql.SqlCommand;
import dev.isochrone.cli.status.StatusCommand;
import dev.isochrone.cli.status.TransactionsCommand;
import dev.isochrone.cli.subject.SubjectCommand;
import dev.isochrone.cli.table.OptionValues;
import dev.isochrone.cli.table.ResidencyCommand;
import dev.isochrone.cli.table.TableCommand;
import dev.isochrone.cli.transfer.ExportCommand;
import dev.isochrone.cli.transfer.ImportCommand;
import dev.isochrone.cli.upgrade.UpgradeCommand;
import dev.isochrone.importer.format.ConversionException;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.server.Threads;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command {@code isochrone}. */
@Command(
    name = "isochrone",
    description = "The client, the servers and the tools of Isochrone, a geo-distributed database.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      DemoCommand.class,
      DevCommand.class,
      PutCommand.class,
      PatchCommand.class,
      GetCommand.class,
      DeleteCommand.class,
      EraseCommand.class,
      BatchCommand.class,
      ScanCommand.class,
      HistoryCommand.class,
      WatchCommand.class,
      FeedCommand.class,
      WhereCommand.class,
      TableCommand.class,
      ResidencyCommand.class,
      RegionCommand.class,
      HomeCommand.class,
      LocalityCommand.class,
      RelocationCommand.class,
      StatusCommand.class,
      TransactionsCommand.class,
      HotCommand.class,
      LeaderCommand.class,
      PartitionCommand.class,
      LogCommand.class,
      DebugCommand.class,
      ReplicationCommand.class,
      VerifyCommand.class,
      ConflictsCommand.class,
      LostCommand.class,
      ControllerCommand.class,
      InitCommand.class,
      DirectoryCommand.class,
      NodeCommand.class,
      ScaleCommand.class,
      BalancerCommand.class,
      UpgradeCommand.class,
      EncryptionCommand.class,
      CertCommand.class,
      AuthCommand.class,
      UserCommand.class,
      RoleCommand.class,
      GrantCommand.class,
      RevokeCommand.class,
      LoginCommand.class,
      LogoutCommand.class,
      WhoAmICommand.class,
      RightsCommand.class,
      AuditCommand.class,
      SubjectCommand.class,
      MigrateCommand.class,
      ImportCommand.class,
      ExportCommand.class,
      BackupCommand.class,
      RestoreCommand.class,
      LocalCommand.class,
      BenchCommand.class,
      TrainCommand.class,
      ChaosCommand.class,
      SqlCommand.class,
      ShellCommand.class,
      CompletionCommand.class,
      CommandLine.HelpCommand.class
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:get, conflicts, lost: the row or record does not exist; verify, migrate: a problem remains; audit, backup: a file is damaged; bench: transfers changed the total",
      "2:the command line or the input is invalid, or the output can't be written; do not retry",
      "3:temporarily refused, or a part of the cluster did not respond; retry",
      "4:refused because the row has changed; read it again before retrying",
      "5:the outcome is unknown: the write may have been applied",
      "70:internal error, or a server stopped after an unrecoverable error",
      "141:the reader of the output has gone, as after head"
    })
public final class Main extends CommandGroup implements Program {
  private static final Set<Class<?>> NEED_ALL_COMMANDS =
      Set.of(CommandLine.HelpCommand.class, CompletionCommand.class);

  /**
   * Matches a quoted command, such as {@code 'isochrone region list'}, that a line break of the
   * help has cut in two. The groups are the command's start, the line break with its indent, the
   * rest of the command, and a space after it.
   */
  private static final Pattern WRAPPED_COMMAND =
      Pattern.compile(" ('isochrone[^'\\r\\n]*?) *(\\R *)([^']*'\\S*)( )?");

  /** Runs the command and ends the process with the command's exit code. */
  public static void main(String[] args) {
    Locale.setDefault(Locale.ROOT); // For libraries: our own code names its locale.
    Thread.setDefaultUncaughtExceptionHandler(Main::onDeath);
    // Otherwise Netty would start the flight recorder's classes, only to describe its buffers.
    System.setProperty("io.grpc.netty.shaded.io.netty.jfr.enabled", "false");
    // Configuring the log and creating the command take equally long, so they run in parallel.
    CompletableFuture<?> log =
        CompletableFuture.supplyAsync(
            LoggerFactory::getILoggerFactory, task -> new Thread(task, "log-start").start());
    System.exit(
        new Main()
            .execute(
                line -> {
                  var _ = log.join();
                  return line.setOut(StandardOutput.ofProcess().printer());
                },
                args));
  }

  /**
   * Logs the death of a thread, and ends the process if that is fatal. It halts instead of exiting,
   * because an orderly stop may need the memory or the thread that is gone.
   */
  private static void onDeath(Thread thread, Throwable fault) {
    try {
      LoggerFactory.getLogger(Main.class).error("thread {} has died", thread.getName(), fault);
    } finally {
      if (Threads.isFatal(thread, fault)) {
        Runtime.getRuntime().halt(ExitCode.DEFECT.number());
      }
    }
  }

  /** Runs the command in this process and returns its exit code. */
  public static int run(String... args) {
    return new Main().execute(line -> line, args);
  }

  /** Runs the command in this process, printing to these writers, and returns its exit code. */
  public static int run(PrintWriter out, PrintWriter err, String... args) {
    return new Main().execute(line -> line.setOut(out).setErr(err), args);
  }

  @Override
  public CommandLine commands() {
    return commandLine(this);
  }

  @Override
  public int execute(UnaryOperator<CommandLine> settings, String... given) {
    String[] args = helpAsOption(given);
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    Optional<CommandLine> single = args.length == 0 ? Optional.empty() : createCommand(args[0]);
    return run(
        settings.apply(single.orElseGet(this::commands)),
        single.isPresent() ? Arrays.copyOfRange(args, 1, args.length) : args);
  }

  @Override
  public int executeOwn(Object command, UnaryOperator<CommandLine> settings, String... args) {
    return run(settings.apply(commandLine(command)), args);
  }

  private static int run(CommandLine command, String... args) {
    return command
        .setOut(new EscapingWriter(command.getOut()))
        .setErr(new EscapingWriter(command.getErr()))
        .setParameterExceptionHandler(Main::handleInvalidArguments)
        .setExecutionStrategy(Main::runAndFlush)
        .setExecutionExceptionHandler(Main::handleFailure)
        .execute(args);
  }

  /** Runs a command or prints its help. Lost output is a failure of either. */
  private static int runAndFlush(CommandLine.ParseResult parsed) {
    CommandLine line = parsed.commandSpec().commandLine();
    try {
      int code = new CommandLine.RunLast().execute(parsed);
      line.getOut().flush();
      return code;
    } catch (OutputException e) {
      throw new CommandLine.ExecutionException(line, "the output is lost", e);
    }
  }

  /**
   * Turns {@code help table create} into {@code table create --help}, because picocli's command
   * knows only the first level.
   */
  private static String[] helpAsOption(String... args) {
    if (args.length < 3 || !args[0].equals("help")) {
      return args;
    }
    String[] asked = Arrays.copyOfRange(args, 1, args.length + 1);
    asked[args.length - 1] = "--help";
    return asked;
  }

  /**
   * Creates only the command of this name, because creating all commands takes longer than most of
   * them run. Empty if there is no such command or if it needs to know all others.
   */
  private Optional<CommandLine> createCommand(String name) {
    return Arrays.stream(Main.class.getAnnotation(Command.class).subcommands())
        .filter(command -> !NEED_ALL_COMMANDS.contains(command))
        .filter(command -> isCalled(command.getAnnotation(Command.class), name))
        .findAny()
        .map(this::commandLine)
        .map(line -> line.setCommandName("isochrone " + line.getCommandName()));
  }

  private static boolean isCalled(Command command, String name) {
    return command.name().equals(name) || List.of(command.aliases()).contains(name);
  }

  /**
   * Creates the parser of a command and its subcommands. {@code @name} is an argument like any
   * other, not a file of arguments: keys may begin with {@code @}.
   */
  private CommandLine commandLine(Object command) {
    CommandLine line = new CommandLine(command, this::create);
    Map<String, IHelpSectionRenderer> sections = new HashMap<>(line.getHelpSectionMap());
    sections.replaceAll((key, section) -> help -> unwrapCommands(section.render(help)));
    sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, Main::examples);
    addVersion(line);
    return OptionValues.addConverters(line)
        .setHelpSectionMap(sections)
        .setExpandAtFiles(false)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .registerConverter(Consistency.class, LevelOption::consistency);
  }

  /**
   * Prints the examples of a help text unwrapped. Picocli would wrap long ones, and a shell would
   * take their rest for another command.
   */
  private static String examples(CommandLine.Help help) {
    return Arrays.stream(help.commandSpec().usageMessage().footer())
        .map(example -> example + System.lineSeparator())
        .collect(Collectors.joining());
  }

  /** Moves each quoted command that picocli has wrapped to a line of its own. */
  private static String unwrapCommands(String section) {
    return WRAPPED_COMMAND
        .matcher(section)
        .replaceAll(command -> command.group(4) == null ? "$2$1 $3" : "$2$1 $3$2");
  }

  /** The help of every command offers {@code --version}. */
  private static void addVersion(CommandLine command) {
    command.getCommandSpec().versionProvider(new VersionProvider());
    command.getSubcommands().values().forEach(Main::addVersion);
  }

  /** Creates an object for picocli. A command's public constructor can ask for the program. */
  private <T> T create(Class<T> type) throws Exception {
    for (Constructor<?> constructor : type.getConstructors()) {
      if (List.of(constructor.getParameterTypes()).equals(List.of(Program.class))) {
        return type.cast(constructor.newInstance(this));
      }
    }
    return CommandLine.defaultFactory().create(type);
  }

  /** As picocli's handler, but without colours in the message, because it quotes arguments. */
  private static int handleInvalidArguments(ParameterException failure, String[] args) {
    CommandLine command = failure.getCommandLine();
    PrintWriter err = command.getErr();
    err.println(failure.getMessage());
    if (!UnmatchedArgumentException.printSuggestions(failure, err)) {
      command.usage(err);
    }
    return ExitCode.INPUT.number();
  }

  /** Prints what went wrong and what to do next. A stack trace goes only to the log. */
  private static int handleFailure(
      Exception failure, CommandLine command, CommandLine.ParseResult parsed) {
    PrintWriter err = command.getErr();
    if (failure instanceof RefusedException refused) {
      err.println("isochrone: " + refused.refusal().code() + ": " + refused.refusal().message());
      err.println("  " + refused.refusal().code().nextStep());
      refused.current().ifPresent(row -> err.println("  " + RowPrinter.describe(row)));
      refused.requestId().ifPresent(id -> err.println("  request " + id));
      return ExitCode.of(refused.refusal().kind()).number();
    }
    if (failure instanceof OutputException lost && lost.isReaderGone()) {
      return ExitCode.READER_GONE.number();
    }
    if (failure instanceof InputException
        || failure instanceof OutputException
        || failure instanceof ConversionException
        || failure instanceof IOException) {
      err.println("isochrone: " + FileErrors.describe(failure));
      return ExitCode.INPUT.number();
    }
    if (failure instanceof InterruptedException) {
      Thread.currentThread().interrupt();
      err.println("isochrone: interrupted; what the command has begun goes on");
      return ExitCode.UNKNOWN.number();
    }
    LoggerFactory.getLogger(Main.class).error("{} failed", command.getCommandName(), failure);
    err.println("isochrone: internal error: " + failure);
    return ExitCode.DEFECT.number();
  }
}
