package dev.isochrone.cli.encryption;

import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The option that names nodes for which a change of keys does not wait. */
final class WithoutOption {
  @Option(
      names = "--without",
      split = ",",
      paramLabel = "NODE",
      description = "Nodes that need not answer. They get the keys when they return.")
  private List<String> nodes = List.of();

  Set<String> nodes() {
    return Set.copyOf(nodes);
  }
}
