package dev.isochrone.backup.restore;

import com.google.common.collect.Lists;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Murmur3;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.RowPlace;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A table and its residency domains, as a restore will create them. The restore uses it to check
 * the home of each saved row before it creates anything.
 *
 * @param directory a made-up directory with only this table, its domains, and the cluster's regions
 */
record Destination(Directory directory, TableSpec table) {
  /**
   * Translates a saved table to the cluster's regions. A domain that the cluster has already keeps
   * its regions. The table lacks its ttl, its SQL definition and its option {@code survive}, which
   * the restore sets after the last row. Its id is a placeholder for the made-up directory, whose
   * constructor rejects a placement that does not fit the regions.
   */
  static Destination of(Selection.Part part, RegionMap regions, Directory cluster)
      throws IOException {
    TableSpec old = part.table().spec();
    SortedMap<DomainName, ResidencyDomain> domains = new TreeMap<>();
    for (DomainName name : old.placement().domains()) {
      domains.put(
          name,
          cluster.domains().containsKey(name)
              ? cluster.domains().get(name)
              : regions.of(findDomain(part, name)));
    }
    Set<Region> allowed =
        domains.isEmpty()
            ? cluster.regions().keySet()
            : domains.values().stream()
                .flatMap(domain -> domain.regions().stream())
                .collect(Collectors.toSet());
    TableSpec table =
        new TableSpec(
            1,
            part.name(),
            old.key(),
            old.partitionKeyColumns(),
            old.columns(),
            placement(old.placement(), regions, allowed),
            TableSpec.Versions.FIRST,
            part.attributes()
                .with(Ttl.NONE)
                .withDefinition(Bytes.EMPTY)
                .withSurvival(false)
                .with(
                    ancestry(part, cluster).awaitingDefinition(part.attributes().hasDefinition())));
    try {
      return new Destination(
          new Directory(
              1,
              cluster.cluster(),
              cluster.regions(),
              new TreeMap<>(Map.of(table.name(), table)),
              domains),
          table);
    } catch (IllegalArgumentException e) {
      throw new BackupException(
          e.getMessage() + ". Name the successors of regions with --map OLD=NEW");
    }
  }

  /**
   * Records from which saved table the new one is restored, so that erasures find both. Each table
   * that is restored from one original is a <b>copy</b> of it, with its own number. That number
   * hashes the cluster's id, its last table id, and the new name. Two restores at once differ in
   * their names. A later restore under the same name sees a higher last table id, because the first
   * one has created a table. So the number is unique.
   */
  private static Ancestry ancestry(Selection.Part part, Directory cluster) {
    ByteWriter copy =
        new ByteWriter()
            .string(cluster.cluster().id().hex())
            .u32(cluster.lastTableId())
            .string(part.name().toString());
    return Ancestry.restoredFrom(
        part.backup().manifest().source().cluster(),
        part.table().spec(),
        Murmur3.of(copy.toBytes()).low());
  }

  /**
   * The saved placement with the cluster's regions. {@code TableLocality.GLOBAL} can't be created
   * any more, and becomes {@code REGIONAL_BY_TABLE}, which means the same.
   */
  private static TableSpec.Placement placement(
      TableSpec.Placement old, RegionMap regions, Set<Region> allowed) {
    TableLocality locality =
        old.locality() == TableLocality.GLOBAL ? TableLocality.REGIONAL_BY_TABLE : old.locality();
    return new TableSpec.Placement(
        locality,
        regions.of(old.rule(), allowed),
        old.partitioning(),
        old.policy(),
        old.residency(),
        old.copies(),
        old.reads(),
        old.followUsers(),
        old.homeDomains());
  }

  /**
   * Searches the saved catalogs for a domain, the newest first. The last catalog is not enough,
   * because the domain of a dropped table may have been dropped too.
   */
  private static ResidencyDomain findDomain(Selection.Part part, DomainName name)
      throws IOException {
    Manifest manifest = part.backup().manifest();
    for (Manifest.SavedCatalog saved : Lists.reverse(manifest.catalogs())) {
      ResidencyDomain domain =
          part.backup()
              .archive()
              .readCatalog(manifest, saved.since())
              .directory()
              .domains()
              .get(name);
      if (domain != null) {
        return domain;
      }
    }
    throw new BackupException(
        "the backup lacks the domain " + name + "; create it with 'isochrone residency create'");
  }

  /**
   * Refuses a row that would have no home, or one outside its domain.
   *
   * @param domain in which the row must stay, if any
   */
  void checkHome(Key key, Optional<DomainName> domain) throws BackupException {
    if (!table.placement().locality().isHomed()) {
      return;
    }
    Outcome<RowPlace> place = Placement.place(directory, table, key);
    if (place instanceof Outcome.Refused<RowPlace> refused) {
      throw new BackupException(
          "a row of %s would have no home: %s. Name the successors of regions with --map OLD=NEW"
              .formatted(table.label(), refused.refusal().message()));
    }
    Region home = place.toOptional().orElseThrow().home().region();
    if (domain.isPresent()
        && !directory.domain(table, home).map(ResidencyDomain::name).equals(domain)) {
      throw new BackupException(
          "rows of %s in the domain %s would get their home in %s, outside it, because moved homes are not restored; correct --map, or accept that with --waive domain"
              .formatted(table.label(), domain.get(), home));
    }
  }
}
