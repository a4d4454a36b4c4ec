package dev.isochrone.cli.table;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.relocation.RelocationRun;
import dev.isochrone.client.Relocations;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.TableName;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone table relocate}. */
@Command(
    name = "relocate",
    description = {
      "Changes the homes that a table's rule gives, or its number of copies, while it is read and written.",
      "The next holders get the rows first, and the former ones forget them afterwards. Regions other than a home that stays can lose their history of the table. Without an option, regions only remove the rows that they do not hold."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone table relocate cities --homes GB=us-east,XK=eu-west --dry-run",
      "  isochrone table relocate cities --copies 1"
    })
final class RelocateCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The table.")
  private String name = "";

  @Option(
      names = "--homes",
      split = ",",
      paramLabel = "VALUE=REGION",
      description = "In a rule by value: further values, and values that get another home.")
  private Map<String, String> homes = Map.of();

  @Option(
      names = "--pinned",
      paramLabel = "REGION",
      description = "The next home of a table with one home.")
  private @Nullable String pinned;

  @Option(
      names = "--copies",
      paramLabel = "all|none|N",
      description =
          "How many regions store a copy of a row in addition to its home, nearest first.")
  private @Nullable String copies;

  @Option(
      names = "--leave-domain",
      description = "Allow rows to get a home in another residency domain.")
  private boolean mayLeaveDomain;

  @Mixin private RelocationRun.Options options = new RelocationRun.Options();

  @Override
  protected ExitCode run() throws Exception {
    Relocations.Change change = Relocations.Change.of(Inputs.parse(() -> TableName.parse(name)));
    for (Map.Entry<String, String> each : homes.entrySet()) {
      change = change.withHome(each.getKey(), Inputs.region("--homes ", each.getValue()));
    }
    if (pinned != null) {
      change = change.withPinned(Inputs.region("--pinned ", pinned));
    }
    String number = copies;
    if (number != null) {
      change = change.withCopies(Inputs.parse(() -> Copies.parse(number)));
    }
    return new RelocationRun(connect().relocations(), err(), output::print)
        .run(mayLeaveDomain ? change.leavingDomain() : change, options);
  }
}
