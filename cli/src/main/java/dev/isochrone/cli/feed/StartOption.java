package dev.isochrone.cli.feed;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.TokenFormat;
import dev.isochrone.cli.row.MomentText;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.feed.FeedStart;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The option that says where a feed begins. */
final class StartOption {
  /**
   * Tells a token from a time by its length: a token has at least 60 characters, and a time fewer
   * than 40.
   */
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9_-]{40,}");

  @Option(
      names = "--from",
      paramLabel = "TIME|TOKEN",
      defaultValue = "now",
      description =
          "Begin after this time, such as -10m or the moment that a scan printed. 'watch' also takes a token that it printed (default: now).")
  private String from = "now";

  FeedStart toStart() throws InputException {
    if (from.equals("now")) {
      return FeedStart.NOW;
    }
    return TOKEN.matcher(from).matches()
        ? FeedStart.after(TokenFormat.parse("--from", from))
        : FeedStart.after(
            Inputs.parse("--from: ", () -> MomentText.parse(from, PhysicalClock.system())));
  }
}
