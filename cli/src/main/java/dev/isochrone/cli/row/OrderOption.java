package dev.isochrone.cli.row;

import dev.isochrone.client.ScanOptions;
import dev.isochrone.model.key.ScanDirection;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --order} of scans. */
final class OrderOption {
  private enum Order {
    ASC,
    DESC
  }

  @Option(
      names = "--order",
      paramLabel = "asc|desc",
      description =
          "Sort all rows by key, and read only those of the range. --from stays the lower bound.")
  private @Nullable Order order;

  boolean isPresent() {
    return order != null;
  }

  ScanOptions applyTo(ScanOptions options) {
    return order == null
        ? options
        : options.inOrder(order == Order.ASC ? ScanDirection.ASCENDING : ScanDirection.DESCENDING);
  }
}
