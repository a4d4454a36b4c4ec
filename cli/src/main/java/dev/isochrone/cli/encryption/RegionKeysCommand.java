package dev.isochrone.cli.encryption;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.Encryption;
import dev.isochrone.client.EncryptionStatus;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import picocli.CommandLine.Parameters;

/**
 * A command that calls the chosen regions, one after another, and prints their encryption keys. The
 * keys of a region are numbered from 1, and 0 stands for plaintext. The <b>primary</b> key is the
 * one that encrypts new bytes. <b>Row keys</b> are something else: the keys of rows, which a disk
 * can have readable or encrypted.
 */
abstract class RegionKeysCommand extends ClientCommand {
  private record Row(EncryptionStatus region, EncryptionStatus.Node node) {}

  private static final TableColumns<EncryptionStatus> REGIONS =
      new TableColumns<EncryptionStatus>()
          .add("REGION", "region", status -> status.region().name())
          .add("PRIMARY", "primary", EncryptionStatus::primary, RegionKeysCommand::keyName)
          .add("KEYS", "keys", EncryptionStatus::keys, RegionKeysCommand::range)
          .add("WRAPPED BY", "wrapping_key", EncryptionStatus::wrappingKey);

  private static final TableColumns<Row> NODES =
      new TableColumns<Row>()
          .add("NODE", "node", row -> row.node().id().name())
          .add("WRITES", "writes", row -> known(row, keyName(row.node().primary())))
          .add("DISK MAY HAVE", "disk", row -> known(row, onDisk(row)))
          .add(
              "ROW KEYS",
              "row_keys",
              row -> known(row, row.node().hasPlainRowKeys() ? "readable" : "encrypted"))
          .add("PROBLEM", "problem", row -> row.node().problem());

  @Parameters(paramLabel = "REGION", description = "The regions (default: all).")
  private List<String> regions = List.of();

  interface Call {
    EncryptionStatus run(Encryption encryption, Region region)
        throws RefusedException, InterruptedException;
  }

  /** Returns the keys of the regions after the call. Ends at the first refusal. */
  List<EncryptionStatus> callRegions(Call call) throws Exception {
    List<EncryptionStatus> statuses = new ArrayList<>();
    IsochroneClient client = connect();
    for (Region region : choose(client.directory().regions().keySet())) {
      statuses.add(call.run(client.encryption(), region));
    }
    List<Row> rows =
        statuses.stream()
            .flatMap(region -> region.nodes().stream().map(node -> new Row(region, node)))
            .toList();
    CommandOutput result =
        new CommandOutput()
            .table("regions", REGIONS, statuses)
            .line("")
            .table("nodes", NODES, rows);
    if (rows.stream().anyMatch(row -> row.node().oldest() < row.node().primary())) {
      result
          .line("")
          .text(
              "next",
              "to remove plaintext and old keys from the disks, restart one node after another with"
                  + " security.encryption.rewrite-at-start");
    } else if (rows.stream()
        .anyMatch(row -> row.node().primary() > 0 && row.node().hasPlainRowKeys())) {
      result
          .line("")
          .text(
              "next",
              "to remove readable row keys and indexed values from the disks, finalize the upgrade (without controllers: set engine.convert), and then"
                  + " restart one node after another with security.encryption.rewrite-at-start");
    }
    List<Region> plain = leftInPlaintext(statuses);
    if (!plain.isEmpty()) {
      result
          .line("")
          .text(
              "warning",
              "the regions %s write PLAINTEXT, while others are encrypted; run 'isochrone encryption enable' for them"
                  .formatted(plain));
    }
    output.print(result);
    return statuses;
  }

  /** The regions that write plaintext, if any other region encrypts. */
  static List<Region> leftInPlaintext(List<EncryptionStatus> statuses) {
    List<Region> plain =
        statuses.stream()
            .filter(status -> status.primary() == 0)
            .map(EncryptionStatus::region)
            .toList();
    return plain.size() == statuses.size() ? List.of() : plain;
  }

  private List<Region> choose(Set<Region> all) throws InputException {
    for (String name : regions) {
      if (!Region.isName(name) || !all.contains(new Region(name))) {
        throw new InputException(name + " is not one of the cluster's regions " + all);
      }
    }
    return all.stream()
        .filter(region -> regions.isEmpty() || regions.contains(region.name()))
        .toList();
  }

  private static String known(Row row, String text) {
    return row.node().isAnswering() ? text : "unknown";
  }

  private static String keyName(int key) {
    return key == 0 ? "plaintext" : "key " + key;
  }

  /** Formats ascending key numbers as {@code 3} or {@code 1-3}. */
  private static String range(List<Integer> keys) {
    return keys.isEmpty()
        ? "none"
        : keys.get(0) + (keys.size() == 1 ? "" : "-" + keys.get(keys.size() - 1));
  }

  /** Says under which keys a node's disk may have bytes. The key number 0 stands for plaintext. */
  private static String onDisk(Row row) {
    int oldest = row.node().oldest();
    int newest = Math.max(row.node().primary(), row.region().primary());
    List<Integer> keys = IntStream.rangeClosed(Math.max(1, oldest), newest).boxed().toList();
    String encrypted = (keys.size() == 1 ? "key " : "keys ") + range(keys);
    return oldest > 0 ? encrypted : "plaintext" + (keys.isEmpty() ? "" : ", " + encrypted);
  }
}
