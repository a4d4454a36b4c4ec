package dev.isochrone.cli.subject;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.ConnectionOptions;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.InputException;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.SubjectAdmin;
import dev.isochrone.client.Table;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.subject.SubjectScope;
import dev.isochrone.model.table.TableSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone subject create}. */
@Command(
    name = "create",
    description = {
      "Declares rows whose documents are encrypted with a key of their own, and waits until every node has it.",
      "Exit code 3: some nodes are not ready. Repeat the command, and write no rows before it succeeds."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone subject create c42 --rows orders/42 --key vault:transit/c42",
      "  isochrone subject create acme --rows acme_files --key file:/keys/acme"
    })
final class SubjectCreateCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "NAME",
      description = "The subject's name. It stays after an erasure, so it should not be personal.")
  private String name = "";

  @Option(
      names = "--rows",
      required = true,
      paramLabel = "TABLE[/VALUE]",
      description =
          "A whole table, or its rows with this value in the first key column. Can be repeated.")
  private List<String> rows = List.of();

  @Option(
      names = "--key",
      required = true,
      paramLabel = "URI",
      description =
          "An existing wrapping key that protects nothing else: file:/PATH on the nodes, vault:MOUNT/KEY or aws-kms://ARN.")
  private String key = "";

  @Option(
      names = "--ignore-existing",
      description = "Do not look for rows that exist already. An erasure does not cover them.")
  private boolean ignoresExisting;

  @Mixin private ConnectionOptions connection = new ConnectionOptions(20);
  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws Exception {
    try (IsochroneClient client = connection.connect()) {
      SubjectAdmin admin = new SubjectAdmin(client);
      boolean mustBeEmpty =
          !ignoresExisting && new NodeAnswers(name, admin.list("")).statuses().isEmpty();
      List<SubjectScope> scopes = new ArrayList<>();
      for (String text : rows) {
        scopes.add(scope(client, text, mustBeEmpty));
      }
      admin.create(name, scopes, key);
      List<String> unready =
          new NodeAnswers(name, admin.await(name, NodeAnswers::isReady))
              .nodesWithout(NodeAnswers::isReady);
      CommandOutput result = new CommandOutput().add("subject", "subject", name);
      unready.forEach(node -> result.text("not ready", node));
      output.print(
          result
              .text(
                  "next",
                  unready.isEmpty()
                      ? "all nodes are ready; write its rows"
                      : "repeat this command, and write no rows before it succeeds")
              .json("ready", unready.isEmpty())
              .json("not_ready", unready));
      return (unready.isEmpty() ? ExitCode.DONE : ExitCode.LATER).number();
    }
  }

  private static SubjectScope scope(IsochroneClient client, String text, boolean mustBeEmpty)
      throws InputException, RefusedException {
    String[] parts = text.split("/", -1);
    if (parts.length > 2 || parts[parts.length - 1].isEmpty()) {
      throw new InputException(
          "--rows takes TABLE, or TABLE/VALUE with one value that is not empty; write / in a value as %2F");
    }
    Table table = client.table(parts[0]);
    TableSpec spec = client.directory().table(table.name()).orElseThrow();
    Optional<Key> value =
        parts.length == 1
            ? Optional.empty()
            : Optional.of(KeyText.parsePrefix(spec, parts[1]).orThrow());
    if (mustBeEmpty) {
      requireEmpty(table, value.map(ScanRange::of).orElse(ScanRange.ALL));
    }
    return value
        .map(first -> SubjectScope.of(spec.id(), first))
        .orElse(SubjectScope.all(spec.id()));
  }

  private static void requireEmpty(Table table, ScanRange range)
      throws InputException, RefusedException {
    try (RowScan scan =
        table.scan(range, ScanOptions.DEFAULT.withConsistency(Consistency.EVENTUAL).withLimit(1))) {
      if (scan.next().isPresent()) {
        throw new InputException(
            table.name()
                + " has such rows already. They are on the disks without the subject's key, so an erasure would not cover them; --ignore-existing accepts that");
      }
    } catch (RefusedException e) {
      if (e.refusal().code() != RefusalCode.NOT_RESIDENT
          && e.refusal().code() != RefusalCode.NOT_SUPPORTED) {
        throw e;
      }
      throw new InputException(
          "can't look for existing rows: "
              + e.refusal().message()
              + ". Choose a region with --region, or use --ignore-existing");
    }
  }
}
