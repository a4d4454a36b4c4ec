package dev.isochrone.cli.subject;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.row.HomePrefixes;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.SubjectAdmin;
import dev.isochrone.client.Table;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.subject.SubjectScope;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code isochrone subject create}.
 *
 * <p>Rows that were written before their subject existed are on the disks without its key, so an
 * erasure would only hide them. The command therefore looks for such rows twice: before it creates
 * the subject, and again once all nodes know the subject. A repeated command, which finds the
 * subject already there, skips the first search.
 */
@Command(
    name = "create",
    description = {
      "Declares rows whose documents are encrypted with a key of their own, and waits until every node has it.",
      "Exit code 3: some nodes are not ready. Repeat the command, and write no rows before it succeeds."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone subject create c42 --rows orders/42 --key vault:transit/c42",
      "  isochrone subject create acme --rows acme_files --key file:/keys/acme"
    })
final class SubjectCreateCommand extends ClientCommand {
  /**
   * The read level of the last search for existing rows, where a strong scan is not possible. An
   * eventual scan could reach a replica that is far behind, and miss rows of any age.
   */
  private static final ReadLevel RECENT = ReadLevel.within(Duration.ofSeconds(5));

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
      description = "Do not look for rows that exist already. An erasure only hides them.")
  private boolean ignoresExisting;

  /**
   * The rows of one {@code --rows}.
   *
   * @param hasStrongScan whether the range is a single partition key of a table with homes, so that
   *     a strong scan can read it
   */
  private record Rows(Table table, ScanRange range, SubjectScope scope, boolean hasStrongScan) {}

  SubjectCreateCommand() {
    super(/* timeoutSeconds= */ 20);
  }

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    SubjectAdmin admin = new SubjectAdmin(client);
    boolean mustBeEmpty =
        !ignoresExisting && new NodeAnswers(name, admin.list("")).statuses().isEmpty();
    List<Rows> all = new ArrayList<>();
    for (String text : rows) {
      all.addAll(parse(client, text));
    }
    if (mustBeEmpty) {
      requireEmpty(all, /* isCreated= */ false);
    }
    admin.create(name, all.stream().map(Rows::scope).toList(), key);
    List<String> unready =
        new NodeAnswers(name, admin.await(name, NodeAnswers::isReady))
            .nodesWithout(NodeAnswers::isReady);
    CommandOutput result = new CommandOutput().add("subject", "subject", name);
    unready.forEach(node -> result.text("not ready", node));
    if (unready.isEmpty() && !ignoresExisting) {
      requireEmpty(all, /* isCreated= */ true); // Nodes stored plain rows until they knew of it.
      if (!all.stream().allMatch(Rows::hasStrongScan)) {
        result.text("note", "rows that were written just before may not have been found");
      }
    }
    output.print(
        result
            .text(
                "next",
                unready.isEmpty()
                    ? "all nodes are ready; write its rows"
                    : "repeat this command, and write no rows before it succeeds")
            .json("ready", unready.isEmpty())
            .json("not_ready", unready));
    return unready.isEmpty() ? ExitCode.DONE : ExitCode.LATER;
  }

  private static List<Rows> parse(IsochroneClient client, String text)
      throws InputException, RefusedException {
    String[] parts = text.split("/", -1);
    if (parts.length > 2 || parts[parts.length - 1].isEmpty()) {
      throw new InputException(
          "--rows takes TABLE, or TABLE/VALUE with one value that is not empty; write / in a value as %2F");
    }
    Table table = client.table(parts[0]);
    TableSpec spec = client.directory().table(table.name()).orElseThrow();
    if (parts.length == 1) {
      return List.of(new Rows(table, ScanRange.ALL, SubjectScope.all(spec.firstId()), false));
    }
    return HomePrefixes.parse(client, spec, parts[1]).stream()
        .map(prefix ->
            new Rows(
                table,
                ScanRange.of(prefix),
                SubjectScope.ofPrefix(spec.firstId(), prefix),
                spec.partitionKeyColumns() == prefix.parts().size()
                    && spec.placement().locality().isHomed()))
        .toList();
  }

  private static void requireEmpty(List<Rows> all, boolean isCreated)
      throws InputException, RefusedException {
    for (Rows rows : all) {
      ReadLevel freshest = rows.hasStrongScan() ? ReadLevel.of(Consistency.STRONG) : RECENT;
      if (exist(rows, isCreated ? freshest : ReadLevel.EVENTUAL)) {
        String problem =
            isCreated
                ? "the subject exists, but %s has such rows already. Those that were written before this command first succeeded may be"
                : "%s has such rows already. They are";
        throw new InputException(
            String.format(Locale.ROOT, problem, rows.table().name())
                + " on the disks without the subject's key, so an erasure would only hide them; --ignore-existing accepts that");
      }
    }
  }

  private static boolean exist(Rows rows, ReadLevel level) throws InputException, RefusedException {
    try (RowScan scan =
        rows.table().scan(rows.range(), ScanOptions.DEFAULT.withLevel(level).withLimit(1))) {
      return scan.next().isPresent();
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
