package dev.isochrone.client;

import dev.isochrone.api.v1.CascadeAnswer;
import dev.isochrone.api.v1.CascadeRequest;
import dev.isochrone.api.v1.EraseAnswer;
import dev.isochrone.api.v1.EraseRequest;
import dev.isochrone.api.v1.ErasureGrpc;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.ErasureEffect;
import dev.isochrone.model.backup.ErasureRecord;
import dev.isochrone.model.backup.ErasureScope;
import dev.isochrone.model.backup.RestoreMark;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.home.ScopePaths;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Erases the rows whose keys begin with a prefix. Not thread-safe.
 *
 * <p>If other objects depend on the table, such as indexes or foreign keys, one node does all the
 * work ({@code cascade}). A table with a locality depends on itself, because its rows can be stored
 * under other homes than the prefix names. Otherwise this class erases the rows in one home region
 * after the other.
 *
 * <p>It then records the erasure in the table {@code backups.erasures}, so that restores leave the
 * rows out. It writes that record in two forms. The record <b>by scope</b> names the table by its
 * identity, which survives renames and restores. The record <b>by name</b> is the form that release
 * 0.3.0 reads.
 */
final class Erasure {
  private static final long RETRY_MILLIS = 100;

  /** A pass over all homes is repeated if homes move during it, up to this many passes. */
  private static final int PASSES_MAX = 5;

  static final Duration CASCADE_WAIT = Duration.ofHours(1);

  private final IsochroneClient client;
  private final TableSpec table;
  private final Key prefix;

  /**
   * The home versions that the present pass has seen. More than one means that homes have moved.
   */
  private final Set<Integer> homeVersions = new HashSet<>();

  /**
   * The related tables, such as restored copies, that keep their rows, as the nodes report them.
   * Each is named by its number as a copy of the original table.
   */
  private final Set<Long> spared = new TreeSet<>();

  /** How many rows were erased so far. */
  private long rows;

  /** The latest time that a node has reported for its part of the erasure. */
  private HlcTimestamp last = HlcTimestamp.MIN;

  Erasure(IsochroneClient client, TableSpec table, Key prefix) {
    this.client = client;
    this.table = table;
    this.prefix = prefix;
  }

  Table.Erased run() throws RefusedException, InterruptedException {
    // Refuses a prefix that does not suit the table, before anything is erased.
    var unusedCheck =
        RangePlacement.place(client.directory(), table, ScanRange.of(prefix), client.region())
            .orThrow();
    if (client.directory().sqlTables().hasDependents(table)) {
      return cascade(/* isPreview= */ false);
    }
    Table records = client.backups().open(BackupTables.defineErasures(client.region()));
    KeyForm key = new KeyForm.Typed(ErasureRecord.keyOf(table.name(), prefix));
    Optional<Document> earlier = records.get(key).document(); // This also checks the rights.
    boolean needsName = isRestoredWithoutAncestry();
    eraseEverywhere();
    if (!table.placement().locality().isHomed() && table.attributes().hasHistory()) {
      // Backups date a multi-master version by its arrival in a region, which can be after the
      // first pass. A second pass gives the erasure a later time than all these arrivals.
      eraseEverywhere();
    }

    recordByScope(records);
    Document byName =
        Document.from(
            new ErasureRecord(table.name().toString(), prefix.parts().size(), last.packed()));
    if (needsName) {
      var unused = records.with(WriteConcern.ALL).put(key, byName);
    } else if (earlier.stream()
        .allMatch(row -> row.fields().containsKey(ErasureRecord.IS_DUPLICATE))) {
      // Marks the record by name as needed only by 0.3.0. This runs if there is no earlier record,
      // or if that has the mark too. An earlier record without the mark is not overwritten, because
      // it may be the only record of an erasure in another table of this name.
      var unused =
          records
              .with(WriteConcern.ALL)
              .put(key, byName.with(Document.of(Map.of(ErasureRecord.IS_DUPLICATE, true))));
    }
    return new Table.Erased(rows, last);
  }

  /**
   * Lets a node erase the rows with all that depends on them. It asks a node of the client's region
   * if that region may hold the rows, and else one of their home.
   */
  Table.Erased cascade(boolean isPreview) throws RefusedException {
    Directory directory = client.directory();
    Region home = homes(directory).stream().findFirst().orElse(client.region());
    Region region = directory.mayHold(table, home, client.region()) ? client.region() : home;
    var request =
        CascadeRequest.newBuilder()
            .setTableId(table.id())
            .setPrefix(ScanWire.components(prefix))
            .setPreview(isPreview);
    CascadeAnswer answer =
        client.askOneNode(
            client.findRegion(region),
            ErasureGrpc.getCascadeMethod(),
            request.build(),
            CASCADE_WAIT);
    List<ErasureEffect> effects =
        answer.getEffectList().stream()
            .map(each -> new ErasureEffect(each.getRelation(), each.getAction(), each.getRows()))
            .toList();
    return new Table.Erased(
        effects.stream()
            .filter(each -> each.action().equals(ErasureEffect.ERASE))
            .mapToLong(ErasureEffect::rows)
            .sum(),
        new HlcTimestamp(answer.getHlc()),
        effects);
  }

  private void recordByScope(Table records) throws RefusedException {
    ClusterId cluster = client.directory().cluster().id();
    var scope =
        new ErasureScope(
            Ancestry.nameOf(cluster, table),
            table.id(),
            Ancestry.rootOf(cluster, table),
            List.copyOf(spared),
            ErasureScope.Field.ofKey(table, prefix.parts().size()));
    var unused =
        records
            .with(WriteConcern.ALL)
            .put(
                new KeyForm.Typed(scope.keyOf(prefix)),
                Document.from(scope).with(Document.of(Map.of(ErasureScope.TIME, last.packed()))));
  }

  /**
   * Whether the table was restored below format level 4, and so has no record of its origin. Only
   * its name then relates it to its backup, so restores need the erasure's record by name.
   *
   * <p>That is so if the table's own attributes show no restore, but the backups' table of state
   * has the mark of one. A caller that may not read that table gets false.
   */
  private boolean isRestoredWithoutAncestry() throws RefusedException {
    if (table.attributes().ancestry().isRestored()
        || client.directory().table(BackupTables.STATE).isEmpty()) {
      return false;
    }
    try {
      return client.backups().readState(RestoreMark.ALL, row -> row.as(RestoreMark.class)).stream()
          .anyMatch(mark -> mark.tableId() == table.firstId());
    } catch (RefusedException e) {
      if (e.refusal().code() != RefusalCode.NOT_PERMITTED) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Erases the rows in each of their homes. A row that moves meanwhile could leave a home before
   * its turn, and reach one that has had its turn. So a pass counts only if every answer names the
   * home version with which it began.
   */
  private void eraseEverywhere() throws RefusedException, InterruptedException {
    for (int pass = 0; pass < PASSES_MAX; pass++) {
      client.awaitDirectory(any -> true); // A region may have joined, which moves no homes.
      Directory directory = client.directory();
      homeVersions.clear();
      homeVersions.add(directory.overrides().versions().current());
      for (Region home : homes(directory)) {
        eraseIn(home);
      }
      if (homeVersions.size() == 1) {
        return;
      }
    }
    throw Refusal.later(
            RefusalCode.REGION_BUSY,
            "homes keep moving, so rows may have been missed; erase again",
            Duration.ZERO)
        .asException();
  }

  /**
   * The home regions to which the erasure goes. If the prefix has a whole partition key, and the
   * table has homes, that is the one home of that key. Otherwise it is all homes. But the prefix
   * contains key values, so with residency by home it is sent only to the domains that may have
   * such keys.
   */
  private Collection<Region> homes(Directory directory) throws RefusedException {
    TableSpec present = directory.table(table.id()).orElse(table);
    Optional<RangeLocation.PartitionKey> only =
        RangePlacement.place(directory, present, ScanRange.of(prefix), client.region())
            .orThrow()
            .partitionKey();
    if (only.isPresent() && present.placement().locality().isHomed()) {
      return List.of(only.get().home().region());
    }
    Set<DomainName> domains = new ScopePaths(directory, present).findDomains(prefix);
    return directory.homes(present).stream()
        .filter(home ->
            !present.placement().isResidentByHome()
                || domains.contains(directory.domain(present, home).orElseThrow().name()))
        .toList();
  }

  private void eraseIn(Region region) throws RefusedException, InterruptedException {
    EraseRequest.Builder request =
        EraseRequest.newBuilder()
            .setTable(table.name().toString())
            .setTableId(table.id())
            .setPrefix(ScanWire.components(prefix));
    do {
      EraseAnswer answer = askLeader(region, request.build());
      spared.addAll(answer.getSparedCopyList());
      rows += answer.getRows();
      last = last.max(new HlcTimestamp(answer.getHlc()));
      homeVersions.add(answer.getHomeVersion());
      request.setResumeToken(answer.getNext());
    } while (!request.getResumeToken().isEmpty());
  }

  private EraseAnswer askLeader(Region region, EraseRequest request)
      throws RefusedException, InterruptedException {
    TimeLimit deadline = client.newDeadline();
    while (true) {
      try {
        return client.askRegion(
            client.findRegion(region), ErasureGrpc.getEraseMethod(), request, Outcome::done);
      } catch (RefusedException e) {
        if (e.refusal().kind() == RefusalKind.NEVER || deadline.isExpired()) {
          throw e;
        }
      }
      IsochroneClient.pause(RETRY_MILLIS);
    }
  }
}
