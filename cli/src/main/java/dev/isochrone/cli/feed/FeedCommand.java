package dev.isochrone.cli.feed;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.CommandGroup;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.FeedGroups;
import dev.isochrone.client.GroupMember;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.config.DurationText;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone feed}. */
@Command(
    name = "feed",
    description = {
      "Manages consumer groups: feeds whose positions are stored in the database.",
      "To drop a group, drop its table feed_groups.NAME."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      FeedCommand.Create.class,
      FeedCommand.Consume.class,
      SinkCommand.class,
      FeedCommand.ListGroups.class,
      FeedCommand.Reset.class,
      CommandLine.HelpCommand.class
    },
    footerHeading = "%nExample:%n",
    footer = "  isochrone feed create mailer orders")
public final class FeedCommand extends CommandGroup {
  @Command(
      name = "create",
      description = "Creates a group. If it exists with the same feed, it keeps its positions.",
      footer = "  isochrone feed create mailer orders --from -1h --shards 8")
  static final class Create extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The group.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "TABLE", description = "The table to follow.")
    private String table = "";

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "PREFIX",
        description = "The first components of the keys (default: all rows).")
    private @Nullable String prefix;

    @Option(
        names = "--shards",
        paramLabel = "COUNT",
        description =
            "How many members can share the work, up to 64 (default: 4; 1 in the order by transaction).")
    private @Nullable Integer shards;

    @Mixin private ScopeOptions scope = new ScopeOptions();
    @Mixin private StartOption start = new StartOption();

    @Override
    protected ExitCode run() throws Exception {
      FeedStart from = start.toStart();
      IsochroneClient client = connect();
      FeedScope rows = scope.toScope(client, client.table(table), prefix);
      int count = Objects.requireNonNullElse(shards, rows.order() == FeedOrder.REGION ? 4 : 1);
      var unusedCheck = Inputs.parse("--shards: ", () -> new FeedScope.Shard(0, count));
      client.feedGroups().create(name, table, rows, count, from);
      output.print(
          new CommandOutput()
              .add("group", "group", name)
              .add("shards", "shards", count)
              .text("next", "isochrone feed consume " + name));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "consume",
      description = "Joins a group, prints this member's changes and commits them, until Ctrl-C.",
      footer = "  isochrone feed consume mailer -o json")
  static final class Consume extends FollowingCommand {
    @Parameters(paramLabel = "NAME", description = "The group.")
    private String name = "";

    @Override
    void follow(IsochroneClient client) throws Exception {
      try (GroupMember member = client.feedGroups().join(name)) {
        while (wanted() > 0) {
          // After a refusal that can pass, this prints it and goes on. The loop ends once the
          // command is stopped or has printed its limit of changes.
          var _ = emptyIfTransient(() -> consume(member));
        }
      }
    }

    private Optional<Boolean> consume(GroupMember member)
        throws RefusedException, InterruptedException {
      Optional<GroupMember.Batch> batch = member.poll();
      if (batch.isEmpty()) {
        return Optional.empty();
      }
      batch.get().page().changes().forEach(this::print);
      return Optional.of(batch.get().commit());
    }
  }

  @Command(
      name = "list",
      description = "Lists the groups with their members and their lag.",
      footer = "  isochrone feed list")
  static final class ListGroups extends ClientCommand {
    @Override
    protected ExitCode run() throws Exception {
      Collection<Outcome<FeedGroups.Status>> groups = connect().feedGroups().list().values();
      output.print(
          new CommandOutput()
              .table(
                  "groups",
                  columns(),
                  groups.stream().flatMap(group -> group.toOptional().stream()).toList()));
      for (Outcome<FeedGroups.Status> group : groups) {
        var _ = group.orThrow(); // After the others were printed.
      }
      return ExitCode.DONE;
    }

    private static TableColumns<FeedGroups.Status> columns() {
      long now = PhysicalClock.system().millis();
      ToLongFunction<FeedGroups.Status> lag = group -> Math.max(0, now - group.upTo().millis());
      return new TableColumns<FeedGroups.Status>()
          .add("GROUP", "group", FeedGroups.Status::name)
          .add("TABLE", "table", group -> group.feed().table())
          .add(
              "PREFIX",
              "prefix",
              group -> group.feed().scope().prefix().map(KeyText::format),
              prefix -> prefix.map(KeyText::forTerminal).orElse("-"))
          .add(
              "ORDER",
              "order",
              group -> group.feed().scope().order().name().toLowerCase(Locale.ROOT))
          .add("SHARDS", "shards", group -> group.feed().shards())
          .add("MEMBERS", "members", FeedGroups.Status::members)
          .text("LAG", group -> DurationText.of(Duration.ofSeconds(lag.applyAsLong(group) / 1_000)))
          .json("lag_millis", lag::applyAsLong);
    }
  }

  @Command(
      name = "reset",
      description = "Moves a group to another time. It skips or repeats the changes in between.",
      footer = "  isochrone feed reset mailer --from -10m")
  static final class Reset extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The group.")
    private String name = "";

    @Mixin private StartOption start = new StartOption();

    @Override
    protected ExitCode run() throws Exception {
      FeedStart from = start.toStart();
      connect().feedGroups().reset(name, from);
      output.print(new CommandOutput().add("reset", "group", name));
      return ExitCode.DONE;
    }
  }
}
