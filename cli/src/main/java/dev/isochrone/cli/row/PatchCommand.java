package dev.isochrone.cli.row;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Session;
import dev.isochrone.client.Table;
import dev.isochrone.importer.format.ValueText;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ColumnView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone patch}. */
@Command(
    name = "patch",
    description = {
      "Changes fields of a row without reading it, in a table with the policy merge. Every region takes patches, also while it is cut off.",
      "A value has the type of its column. Members of sets, and fields of a table without declared columns, are strings."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone patch articles tea --add views=1",
      "  isochrone patch articles tea --add tags=green --remove tags=black --set title=Sencha"
    })
public final class PatchCommand extends ClientCommand {
  @Mixin private RowParameters row = new RowParameters();

  @Option(
      names = "--add",
      paramLabel = "FIELD=VALUE",
      description =
          "Add an amount to a counter, a member to a set, or a candidate to a max or min.")
  private List<String> added = List.of();

  @Option(
      names = "--remove",
      paramLabel = "FIELD=MEMBER",
      description = "Remove a member from a set.")
  private List<String> removed = List.of();

  @Option(
      names = "--set",
      paramLabel = "FIELD=VALUE",
      description = "Set a field that is no counter. A set takes a JSON array.")
  private List<String> assigned = List.of();

  @Mixin private SessionOption session = new SessionOption();
  @Mixin private WriteConcernOption concern = new WriteConcernOption();

  /** A field and its value, from an option. */
  private record Operand(String field, Value value) {}

  @Override
  protected ExitCode run() throws Exception {
    if (added.isEmpty() && removed.isEmpty() && assigned.isEmpty()) {
      throw new InputException("nothing to change: give --add, --remove or --set");
    }
    IsochroneClient client = connect();
    Optional<Session> openSession = session.open(client);
    Table table = concern.applyTo(SessionOption.table(client, openSession, row.table()));
    List<Column> columns =
        client
            .directory()
            .table(table.name())
            .map(ColumnView::of)
            .map(ColumnView::writable)
            .orElse(List.of());
    Patch patch = Patch.EMPTY;
    for (Operand each : parse("--set", assigned, columns)) {
      patch = patch.set(each.field(), each.value());
    }
    for (Operand each : parse("--remove", removed, columns)) {
      patch = patch.remove(each.field(), each.value());
    }
    for (Operand each : parse("--add", added, columns)) {
      patch = patch.add(each.field(), each.value());
    }
    RowPrinter.write(output, table.patch(row.key(), patch), openSession);
    return ExitCode.DONE;
  }

  private static List<Operand> parse(String option, List<String> texts, List<Column> columns)
      throws InputException {
    List<Operand> operands = new ArrayList<>();
    for (String text : texts) {
      String[] parts = text.split("=", 2);
      if (parts.length < 2 || parts[0].isEmpty()) {
        throw new InputException(option + " " + text + ": write FIELD=VALUE, such as views=1");
      }
      // For a set, --add and --remove take one member, which is a string.
      ValueType type =
          columns.stream()
              .filter(column -> column.name().equals(parts[0]))
              .map(Column::type)
              .filter(declared -> declared != ValueType.LIST || option.equals("--set"))
              .findAny()
              .orElse(ValueType.STRING);
      operands.add(
          new Operand(
              parts[0],
              Inputs.parse(option + " " + parts[0] + ": ", () -> ValueText.parse(type, parts[1]))));
    }
    return operands;
  }
}
