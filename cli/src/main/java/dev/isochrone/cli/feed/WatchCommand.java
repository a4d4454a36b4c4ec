package dev.isochrone.cli.feed;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.TokenFormat;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.row.MomentText;
import dev.isochrone.client.Feed;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.feed.FeedPage;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone watch}. */
@Command(
    name = "watch",
    description = {
      "Prints the changes of a table with their old and new rows, until Ctrl-C.",
      "It ends with a token that continues the feed. In JSON, a token follows each page."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone watch orders",
      "  isochrone watch cities FR --from -10m --until now",
      "  isochrone watch accounts --order transaction -o json"
    })
public final class WatchCommand extends FollowingCommand {
  @Parameters(
      index = "0",
      paramLabel = "TABLE",
      description = "The table, such as cities or shop.orders.")
  private String table = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "The first components of the keys, such as FR (default: all rows).")
  private @Nullable String prefix;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description =
          "End after the page that passes this time, or 'now'. That page can have later changes.")
  private @Nullable String until;

  @Option(
      names = "--summary",
      description =
          "Instead of the changes, print their rate and their delay by this machine's clock every ten seconds.")
  private boolean isSummary;

  @Mixin private ScopeOptions scope = new ScopeOptions();
  @Mixin private StartOption start = new StartOption();

  /**
   * Whether changes were printed after the last resolved time. A page is <b>resolved</b> if the
   * changes so far are exactly those up to its time, and so are whole transactions. The text output
   * says so only once after new changes.
   */
  private boolean isUnresolved;

  @Override
  void follow(IsochroneClient client) throws Exception {
    HlcTimestamp end = parseEnd();
    Table rows = client.table(table);
    Feed feed = rows.watch(scope.toScope(client, rows, prefix), start.toStart());
    FeedSummary summary = new FeedSummary(PhysicalClock.system());
    FeedPage last = null;
    try {
      while (wanted() > 0 && (last == null || end.isAfter(last.upTo()))) {
        // Empty after a refusal that may end by itself. The loop then tries again.
        Optional<FeedPage> page = emptyIfTransient(() -> Optional.of(feed.next(wanted())));
        if (page.isPresent() && isSummary) {
          count(page.get().changes().size());
          summary.add(page.get()).ifPresent(output::print);
        } else {
          page.ifPresent(this::print);
        }
        last = page.orElse(last);
      }
    } finally {
      if (last != null) {
        err().println("to continue, add --from " + TokenFormat.format(last.token()));
        err().flush();
      }
    }
  }

  private void print(FeedPage page) {
    page.changes().forEach(this::print);
    CommandOutput mark =
        new CommandOutput()
            .json("token", TokenFormat.format(page.token()))
            .json("up_to", page.upTo().toString())
            .json("resolved", page.isResolved());
    isUnresolved |= !page.changes().isEmpty();
    if (isUnresolved && page.isResolved()) {
      mark.line("resolved " + MomentText.time(page.upTo()));
      isUnresolved = false;
    }
    output.print(mark);
  }

  private HlcTimestamp parseEnd() throws InputException {
    String time = "now".equals(until) ? "-0s" : until;
    return time == null
        ? HlcTimestamp.MAX
        : Inputs.parse("--until: ", () -> MomentText.parse(time, PhysicalClock.system()));
  }
}
