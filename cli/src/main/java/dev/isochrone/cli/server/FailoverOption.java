package dev.isochrone.cli.server;

import dev.isochrone.model.table.FailoverMode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --failover}. */
public final class FailoverOption {
  @Option(
      names = "--failover",
      paramLabel = "automatic|manual",
      description =
          "automatic: turn region leases on, and fail a silent region over without an operator. manual: turn both off, as in a new cluster. Without the option, the cluster keeps its setting.")
  private @Nullable FailoverMode mode;

  public Optional<FailoverMode> mode() {
    return Optional.ofNullable(mode);
  }
}
