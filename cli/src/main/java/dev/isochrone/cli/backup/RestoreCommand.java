package dev.isochrone.cli.backup;

import com.google.common.base.Enums;
import com.google.common.io.Closer;
import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.SubjectCipher;
import dev.isochrone.backup.restore.RegionMap;
import dev.isochrone.backup.restore.Restore;
import dev.isochrone.backup.restore.RestoreOrder;
import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.cli.row.MomentText;
import dev.isochrone.cli.sql.TableChecks;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone restore}. */
@Command(
    name = "restore",
    description = {
      "Creates tables from a backup, as they were at one moment. A new cluster also gets the users and grants.",
      "It checks all files first. If it is interrupted, run it again with the moment that it printed, or without --at."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone restore --from /mnt/backup --key file:backup.key --at -10m --table orders --as orders_before",
      "  isochrone restore --from /mnt/backup --key file:backup.key --map us-east=us-west"
    })
public final class RestoreCommand extends ClientCommand {
  private static final TableColumns<Restore.Restored> TABLES =
      new TableColumns<Restore.Restored>()
          .add("TABLE", "table", Restore.Restored::table)
          .add("DOMAIN", "domain", Restore.Restored::domain)
          .add("AS OF", "time", table -> MomentText.time(table.asOf()))
          .add("WRITES", "writes", Restore.Restored::writes)
          .add("ERASED", "erased", Restore.Restored::erased);

  @Option(
      names = "--from",
      required = true,
      paramLabel = "PLACE",
      description =
          "The backup: " + BackupCommand.PLACE + " Repeat it for the backups of several domains.")
  private List<String> places = List.of();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "A time, an age such as -10m, or a moment that a command printed (default: the newest).")
  private @Nullable String at;

  @Option(
      names = "--table",
      paramLabel = "TABLE",
      description = "Restore only this table; can be repeated (default: all).")
  private List<String> tables = List.of();

  @Option(names = "--as", paramLabel = "NAME", description = "The new name; one for each --table.")
  private List<String> newNames = List.of();

  @Option(
      names = "--map",
      paramLabel = "OLD=NEW",
      description = "The region that takes the place of a region of the backup; can be repeated.")
  private Map<String, String> regions = Map.of();

  @Option(
      names = "--without-latest",
      paramLabel = "REGION",
      description =
          "Allow a moment at which this region was away. Its rows are then as of the start of its outage, and transactions over regions can be torn; can be repeated.")
  private List<String> awayRegions = List.of();

  @Option(
      names = "--sql-port",
      paramLabel = "PORT",
      description =
          "The nodes' port for SQL, for the checks after --without-latest (default: 4 above that for clients).")
  private Optional<Integer> sqlPort = Optional.empty();

  @Option(
      names = "--erased-subject",
      paramLabel = "NAME",
      description =
          "Leave out a subject whose key was destroyed after the backup had ended; can be repeated.")
  private List<String> erasedSubjects = List.of();

  @Option(
      names = "--waive",
      paramLabel = "PROTECTION",
      description =
          "access-control: restore into a cluster without it, or while grants can read rows that still lack their policies. erasures: restore erased rows. changed-keys: only those that can't be found under their former key. foreign-keys: restore rows whose parents are erased. domain: give rows homes outside it. transit: run outside it.")
  private List<String> waivers = List.of();

  @Mixin private KeyOptions keys = new KeyOptions();

  public RestoreCommand() {
    super(/* timeoutSeconds= */ 60);
  }

  @Override
  protected ExitCode run() throws Exception {
    RestoreOrder order = order();
    try (Closer stores = Closer.create();
        FileProgress progress = new FileProgress(err())) {
      List<Backup> backups = new ArrayList<>();
      for (String place : places) {
        ObjectStore store = stores.register(Inputs.parse("--from: ", () -> ObjectStore.at(place)));
        backups.add(Backup.read(Archive.open(store, keys.key(backups.size(), places.size()))));
      }
      Restore.Listener listener =
          (phase, done, files, rows) ->
              progress.show(phase, done, files, String.format(Locale.ROOT, ", %,d rows", rows));
      var restore =
          new Restore(connect(), backups, order, new SubjectCipher(keys.wrappingKeys()), listener);
      err()
          .println(
              "restoring the moment %s (%s)"
                  .formatted(restore.moment(), MomentText.time(restore.moment())));
      err().flush();
      Restore.Result result = restore.run();
      CommandOutput text = describe(result);
      // If the rows of a region that was away are older than the others, transactions can be torn.
      ExitCode exit =
          result.wholeMoment().equals(result.moment())
              ? ExitCode.DONE
              : repair(result, text.line(""));
      output.print(text);
      return exit;
    }
  }

  /** Repairs the indexes of the restored tables, and reports what else torn transactions left. */
  private ExitCode repair(Restore.Result result, CommandOutput text)
      throws InputException, RefusedException {
    var checks =
        new TableChecks(connect().refreshDirectory(), connection.clientConfig(), sqlPort, err());
    Set<TableName> restored =
        result.tables().stream().map(Restore.Restored::table).collect(Collectors.toSet());
    var checked =
        checks.select("", "").stream()
            .filter(table -> restored.contains(table.spec().name()))
            .toList();
    checks.checkIndexes(checked, /* repairs= */ true);
    checks.checkForeignKeys(checked);
    return checks.report(text).stream()
        .filter(code -> code != ExitCode.DONE)
        .sorted()
        .findFirst()
        .orElse(ExitCode.DONE);
  }

  private RestoreOrder order() throws InputException {
    String time = at;
    Optional<HlcTimestamp> moment =
        time == null
            ? Optional.empty()
            : Optional.of(
                Inputs.parse("--at: ", () -> MomentText.parse(time, PhysicalClock.system())));
    Map<Region, Region> successors = new TreeMap<>();
    for (Map.Entry<String, String> pair : regions.entrySet()) {
      successors.put(
          Inputs.region("--map ", pair.getKey()), Inputs.region("--map ", pair.getValue()));
    }
    Set<RestoreOrder.Waiver> waived = EnumSet.noneOf(RestoreOrder.Waiver.class);
    for (String text : waivers) {
      waived.add(
          Enums.getIfPresent(
                  RestoreOrder.Waiver.class, text.toUpperCase(Locale.ROOT).replace('-', '_'))
              .toJavaUtil()
              .orElseThrow(() ->
                  new InputException(
                      "--waive takes access-control, erasures, changed-keys, foreign-keys, domain or transit")));
    }
    Set<Region> away = new TreeSet<>();
    for (String name : awayRegions) {
      away.add(Inputs.region("--without-latest ", name));
    }
    return new RestoreOrder(
        moment, names(), new RegionMap(successors), Set.copyOf(erasedSubjects), waived, away);
  }

  private Map<TableName, TableName> names() throws InputException {
    if (!newNames.isEmpty() && newNames.size() != tables.size()) {
      throw new InputException("--as: give one name for each --table");
    }
    Map<TableName, TableName> names = new TreeMap<>();
    for (int i = 0; i < tables.size(); i++) {
      String old = tables.get(i);
      String next = newNames.isEmpty() ? old : newNames.get(i);
      names.put(
          Inputs.parse("--table: ", () -> TableName.parse(old)),
          Inputs.parse("--as: ", () -> TableName.parse(next)));
    }
    if (Set.copyOf(names.values()).size() < tables.size()) {
      throw new InputException("--table and --as must name each table once");
    }
    return names;
  }

  private static CommandOutput describe(Restore.Result result) {
    CommandOutput all = new CommandOutput().table("tables", TABLES, result.tables()).line("");
    result.notes().forEach(note -> all.text("note", note));
    return all.text("restored to", MomentText.time(result.moment()) + ", moment " + result.moment())
        .json("time", MomentText.time(result.moment()))
        .json("as_of", result.moment().toString())
        .json("whole_up_to", MomentText.time(result.wholeMoment()))
        .json("notes", result.notes());
  }
}
