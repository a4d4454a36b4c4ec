package dev.isochrone.cli.row;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.model.table.DomainName;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that limits a scan to one residency domain. */
public final class DomainOption {
  @Option(
      names = "--domain",
      paramLabel = "DOMAIN",
      description =
          "For a table with residency by home: only the rows of this domain (default: one domain after the other).")
  private @Nullable String domain;

  public ScanOptions applyTo(ScanOptions options) throws InputException {
    String name = domain;
    return name == null
        ? options
        : options.inDomain(Inputs.parse("--domain: ", () -> new DomainName(name)));
  }
}
