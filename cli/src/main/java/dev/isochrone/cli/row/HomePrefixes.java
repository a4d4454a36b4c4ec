package dev.isochrone.cli.row;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.wire.home.ScopePaths;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses a prefix of keys that may leave out the home, as SQL does. A table with a locality stores
 * each row under its home: the row 7 in eu-west has the key {@code eu-west/7}.
 */
public final class HomePrefixes {
  private HomePrefixes() {}

  /**
   * Returns the prefix under each home that the table has in the client's residency domain. Returns
   * it only once if the table has no locality, or the text already begins with a home.
   */
  public static List<Key> parse(IsochroneClient client, TableSpec table, String text)
      throws RefusedException, InputException {
    List<String> homes = HomeKeys.homesOf(table);
    if (homes.isEmpty() || homes.stream().anyMatch(home -> text.startsWith(home + "/"))) {
      return List.of(KeyText.parsePrefix(table, text).orThrow());
    }
    Directory directory = client.directory();
    List<Key> prefixes = new ArrayList<>();
    for (String home : homes) {
      Key prefix = KeyText.parsePrefix(table, home + "/" + text).orThrow();
      if (!table.placement().isResidentByHome()
          || directory
              .domain(table, client.region())
              .map(ResidencyDomain::name)
              .filter(own -> new ScopePaths(directory, table).findDomains(prefix).contains(own))
              .isPresent()) {
        prefixes.add(prefix);
      }
    }
    if (prefixes.isEmpty()) {
      throw new InputException(
          "each residency domain has rows of its own; choose one with --region");
    }
    return prefixes;
  }
}
