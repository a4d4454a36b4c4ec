package dev.isochrone.chaos.access;

import dev.isochrone.cli.Main;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Arguments for every command that calls a cluster. None of them removes what another one needs.
 */
final class SampleCommands {
  /**
   * {@code DIR} has the files {@code password} and {@code rows.jsonl}. The test replaces {@code
   * ROLE} and the ids of conflicts.
   */
  private static final String SAMPLES =
      """
      put: orders FR/1 {}
      patch: pages 1 --add views=1
      get: orders FR/1
      delete: orders FR/2
      batch: orders {"delete":"FR/3"}
      scan: orders
      history: orders FR/1
      history purge: orders --yes
      watch: orders --until -1h
      feed create: of_ROLE orders
      where: orders FR/1
      import: orders DIR/rows.jsonl
      export: orders DIR/export.jsonl --force
      conflicts list: notes
      conflicts show: notes CONFLICT_0
      conflicts replay: notes CONFLICT_0 --timeout 90
      conflicts drop: notes CONFLICT_1 --timeout 90
      lost list:
      lost show: 0
      lost replay: --all
      lost drop: --all
      table create: new_ROLE --key id:int64 --pinned eu-west
      table list:
      table describe: orders
      table alter: orders --follow-users off
      table relocate: orders --dry-run
      table truncate: old_ROLE --yes
      table drop: old_ROLE --yes
      erase: orders US --yes
      backup run: --to DIR/backup --key file:DIR/missing.key --once
      residency create: eu --regions eu-west
      residency alter: eu --regions eu-west --dry-run
      residency list:
      residency check: secrets
      residency drop: eu
      region list:
      region remove: us-east --dry-run
      region forget: us-east --lost --dry-run
      region failover: us-east --dry-run
      region failback: us-east --dry-run
      region leases: --off
      home move: orders FR --to us-east --dry-run
      home list:
      home history:
      home candidates:
      relocation status:
      relocation cancel: 1
      status:
      hot:
      transactions:
      leader transfer: --region eu-west --partition 0 --to eu-west-a
      partition list: eu-west
      balancer: haproxy
      partition split: eu-west 0 --dry-run
      partition merge: eu-west 0 --dry-run
      log level: eu-west-a warn
      debug collect: --out DIR/collected.zip
      replication status:
      replication pause: --from us-east --to eu-west
      replication resume: --from us-east --to eu-west
      replication accept-loss: --from eu-west
      verify: --regions --from eu-west
      scale advice:
      node list:
      node replace: eu-west-a --dry-run
      node drain: eu-west-a --dry-run
      node remove: eu-west-a
      upgrade finalize: --dry-run
      auth status:
      auth enable: --dry-run
      auth disable:
      user create: alice --password-file DIR/password
      user list:
      user drop: missing
      user password: missing --password-file DIR/password
      role create: shop
      role list:
      role drop: missing
      grant: reader to cert:unused
      revoke: reader from cert:unused
      login: alice --password-file DIR/password --token-file DIR/token
      whoami:
      audit export: --out DIR/audit.jsonl
      audit verify:
      encryption status:
      encryption enable: --key file:DIR/missing.key
      encryption rotate:
      encryption rewrap: --key file:DIR/missing.key
      encryption retire:
      subject list:
      subject create: c42 --rows notes/77 --key file:DIR/missing.key
      subject erase: c42 --yes
      """;

  /** These only run other commands or calls, or don't call the cluster. */
  static final Set<String> WITHOUT_SAMPLE =
      Set.of(
          "bench",
          "feed consume",
          "feed list",
          "feed reset",
          "feed run",
          "locality advise",
          "locality extend",
          "logout",
          "migrate",
          "restore",
          "rights",
          "shell",
          "sql",
          "table undrop");

  private SampleCommands() {}

  /** The complete command lines by command. */
  static SortedMap<String, String> in(Path dir) {
    SortedMap<String, String> lines = new TreeMap<>();
    SAMPLES
        .lines()
        .forEach(sample ->
            lines.put(
                sample.substring(0, sample.indexOf(':')),
                sample.replaceFirst(":", "").replace("DIR", dir.toString())));
    return lines;
  }

  /** The names of all commands that have the option {@code --endpoints}. */
  static List<String> callingCluster() {
    return names("", new Main().commands()).toList();
  }

  private static Stream<String> names(String name, CommandLine command) {
    return Stream.concat(
        Stream.of(name).filter(any -> command.getCommandSpec().findOption("--endpoints") != null),
        command.getSubcommands().values().stream()
            .distinct()
            .flatMap(below -> names((name + " " + below.getCommandName()).strip(), below)));
  }
}
