package dev.isochrone.cli.feed;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.feed.FeedOrder;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose the rows and the order of a feed. */
final class ScopeOptions {
  @Option(
      names = "--order",
      paramLabel = "region|transaction",
      defaultValue = "region",
      description =
          "Each region's changes as they arrive (default), or all changes by time, with resolved times between whole transactions.")
  private FeedOrder order = FeedOrder.REGION;

  @Option(
      names = "--domain",
      paramLabel = "DOMAIN",
      description = "For a table with residency by home: the domain whose rows to follow.")
  private @Nullable String domain;

  FeedScope toScope(IsochroneClient client, Table table, @Nullable String prefix)
      throws InputException, RefusedException {
    FeedScope scope = FeedScope.ALL.with(order);
    if (prefix != null) {
      TableSpec spec = client.directory().table(table.name()).orElseThrow();
      scope = scope.withPrefix(KeyText.parsePrefix(spec, prefix).orThrow());
    }
    String name = domain;
    return name == null
        ? scope
        : scope.inDomain(Inputs.parse("--domain: ", () -> new DomainName(name)));
  }
}
