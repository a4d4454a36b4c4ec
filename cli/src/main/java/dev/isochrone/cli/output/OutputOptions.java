package dev.isochrone.cli.output;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.io.PrintWriter;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The output format option: text or JSON. */
public final class OutputOptions {
  /** The output format. */
  enum Form {
    TABLE,
    JSON
  }

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json",
      defaultValue = "table",
      description = "Output format: a table, or JSON for programs (default: ${DEFAULT-VALUE}).")
  private Form form = Form.TABLE;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  private Function<TableName, String> labels = TableName::toString;

  /** Makes columns of text name the tables of this cluster as SQL does. JSON keeps stored names. */
  public void labelTablesOf(IsochroneClient client) {
    labels =
        name ->
            client
                .directory()
                .table(name)
                .filter(table -> table.attributes().hasDefinition())
                .map(TableSpec::label)
                .orElseGet(name::toString);
  }

  /** Returns a table's name for text outside columns. */
  public String labelOf(TableName table) {
    return labels.apply(table);
  }

  /** Prints the output of a command, in JSON as one line. */
  public void print(CommandOutput output) {
    print(output, command.commandLine().getOut());
  }

  /** Prints to standard error, for commands that write data to standard output. */
  public void printToStandardError(CommandOutput output) {
    print(output, command.commandLine().getErr());
  }

  private void print(CommandOutput output, PrintWriter writer) {
    if (form == Form.JSON) {
      writer.println(DocumentJson.text(output.toJson()));
    } else {
      output.toText(labels).forEach(writer::println);
    }
  }

  /** Prints one line of a command that prints many. */
  public void printLine(String line, ObjectNode json) {
    command.commandLine().getOut().println(form == Form.JSON ? DocumentJson.text(json) : line);
  }
}
