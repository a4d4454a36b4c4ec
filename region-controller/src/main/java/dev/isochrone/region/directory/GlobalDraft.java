package dev.isochrone.region.directory;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A mutable copy of a {@link GlobalDirectoryState}, from which the next state is built. */
public final class GlobalDraft {
  public long version;
  public Optional<Directory.Cluster> cluster;
  public final SortedMap<Region, RegionRecord> regions;
  public final DraftTables tables;
  public final SortedMap<DomainName, ResidencyDomain> domains;
  public IdCounters numbers;
  public final SortedMap<NodeId, InstanceId> controllers;
  public int formatLevel;
  public DepartureRecords departures;
  public CopyPlan copyPlan;
  public MovedHomes homes;
  public LeasePolicy leases;
  public AccessPolicy access;
  public Subjects subjects;
  public Optional<RelocationRecord> relocation;
  public TableHistory history;
  public OpenCommits commits;
  public Rulings rulings;

  GlobalDraft(GlobalDirectoryState state) {
    version = state.version();
    cluster = state.cluster();
    regions = new TreeMap<>(state.regions());
    tables = new DraftTables(state.tables());
    domains = new TreeMap<>(state.domains());
    numbers = state.numbers();
    controllers = new TreeMap<>(state.controllers());
    formatLevel = state.formatLevel();
    departures = state.departures();
    copyPlan = state.copyPlan();
    homes = state.homes();
    leases = state.leases();
    access = state.access();
    subjects = state.subjects();
    relocation = state.relocation();
    history = state.history();
    commits = state.commits();
    rulings = state.rulings();
  }

  /** Forgets the heirs, copies and moved homes of tables that are gone. */
  public void forgetDroppedTables() {
    departures = departures.retaining(tables.values());
    copyPlan = copyPlan.retaining(tables.values());
    homes = homes.retaining(tables.keySet());
  }

  GlobalDirectoryState build() {
    return new GlobalDirectoryState(
        version,
        cluster,
        regions,
        tables.build(),
        domains,
        numbers,
        controllers,
        formatLevel,
        departures,
        copyPlan,
        homes,
        leases,
        access,
        subjects,
        relocation,
        history,
        commits,
        rulings);
  }
}
