package dev.isochrone.cli.table;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.server.config.TablePart;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the attributes of a table. */
final class AttributeOptions {
  @Option(
      names = "--history",
      paramLabel = "DURATION|none",
      description =
          "How long replaced and deleted rows stay readable, such as 30m or 3d (default for a new"
              + " table: 1d).")
  @Nullable String history;

  @Option(
      names = "--transactional",
      description =
          "Allow transactions on the table, for good. It needs homes, and a history of at least 10m.")
  @Nullable Boolean transactional;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION|COLUMN[+DURATION]|none",
      description =
          "When rows expire: some time after their last write, such as 30d, or at or after the time in a timestamp column, such as created+90d (default: none).")
  @Nullable String ttl;

  boolean isEmpty() {
    return history == null && transactional == null && ttl == null;
  }

  TableAttributes.Change toChange() throws InputException {
    // The ttl is first parsed alone, so that an error names the right option.
    var _ = Inputs.parse("--ttl: ", () -> TablePart.attributes(null, null, ttl));
    return Inputs.parse("--history: ", () -> TablePart.attributes(history, transactional, ttl));
  }
}
