package dev.isochrone.cli.table;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRuleText;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone table create}. */
@Command(
    name = "create",
    description = {
      "Creates the tables of a file, or one table described by options.",
      "A table that already exists with the same definition is left unchanged; one with"
          + " another definition is refused."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone table create users --key region,id:uuid --columns name,born:timestamp",
      "  isochrone table create orders --key country,id:int64 --pinned eu-west",
      "  isochrone table create carts --key user:int64 --locality multi-master --policy vector",
      "  isochrone table create pages --key id:int64 --pinned eu-west --consistency eventual",
      "  isochrone table create -f docs/examples/tables.yaml"
    })
final class CreateCommand extends ClientCommand {
  private static final TableColumns<CreatedTable> COLUMNS =
      new TableColumns<CreatedTable>()
          .add("TABLE", "table", created -> created.table().name())
          .text("DONE", created -> created.existed() ? "already exists" : "created")
          .add("ID", "id", created -> created.table().id())
          .text("LOCALITY", created -> OptionValues.format(created.table().placement().locality()))
          .text("HOME", created -> HomeRuleText.of(created.table().placement().rule()))
          .json("created", created -> !created.existed());

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description = "The table's name, optionally with a namespace, such as shop.orders.")
  private @Nullable String name;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description =
          "A YAML file with tables by name, in the format of 'tables:' in a cluster file and"
              + " of 'isochrone table describe -o yaml'. An 'id' in it is ignored.")
  private @Nullable Path file;

  @Mixin private TableOptions options = new TableOptions();

  /** The result of creating one table. */
  private record CreatedTable(TableSpec table, boolean existed) {}

  @Override
  protected ExitCode run() throws Exception {
    List<TableRequest> requests = requests();
    IsochroneClient client = connect();
    List<TableSpec> specs = specs(requests, client.directory());
    List<CreatedTable> createdTables = new ArrayList<>();
    try {
      for (int i = 0; i < specs.size(); i++) {
        createdTables.add(create(client, specs.get(i), requests.get(i).part().attributes()));
      }
    } finally {
      if (!createdTables.isEmpty()) {
        SchemaPropagation propagation =
            SchemaPropagation.await(client, directory -> isKnown(directory, createdTables));
        print(
            client.directory(),
            createdTables,
            propagation); // This directory contains the new tables.
      }
    }
    return ExitCode.DONE;
  }

  private List<TableRequest> requests() throws Exception {
    if (file != null && (name != null || !options.isEmpty())) {
      throw new InputException(
          "-f describes the tables completely; it can't be combined with a name or table"
              + " options");
    } else if (file != null) {
      return TableRequest.read(file);
    } else if (name == null) {
      throw new InputException("the table is missing: give its name and options, or -f FILE");
    }
    return List.of(
        new TableRequest(TableRequest.name(name), options.toTablePart(), /* source= */ ""));
  }

  /** Checks all tables before the first one is created. */
  private static List<TableSpec> specs(List<TableRequest> requests, Directory directory)
      throws InputException {
    List<TableSpec> specs = new ArrayList<>();
    for (TableRequest tableRequest : requests) {
      TableSpec spec = tableRequest.spec(directory);
      Optional<TableSpec> existing = directory.table(spec.name());
      List<String> differences =
          existing.map(table -> tableRequest.unmetBy(table, spec)).orElse(List.of());
      if (!differences.isEmpty()) {
        throw new InputException(
            "the table "
                + spec.name()
                + " already exists with a different "
                + OutputValue.text(differences)
                + "; no table was created. Compare it with: isochrone table describe "
                + spec.name()
                + " -o yaml");
      }
      Optional<Refusal> refusal = existing.isEmpty() ? spec.checkCreatable() : Optional.empty();
      if (refusal.isPresent()) {
        throw new InputException(tableRequest.source() + refusal.get().message());
      }
      specs.add(spec);
    }
    return specs;
  }

  private static CreatedTable create(
      IsochroneClient client, TableSpec spec, TableAttributes.Change attributes)
      throws RefusedException {
    Optional<TableSpec> existing = client.directory().table(spec.name());
    TableSpec tableSpec = client.schema().createTable(spec, attributes);
    return new CreatedTable(
        tableSpec, existing.filter(table -> table.id() == tableSpec.id()).isPresent());
  }

  private static boolean isKnown(Directory directory, List<CreatedTable> createdTables) {
    return createdTables.stream()
        .allMatch(createdTable ->
            directory.table(createdTable.table().id()).isPresent()
                || directory.wasDropped(createdTable.table().id()));
  }

  private void print(
      Directory directory, List<CreatedTable> createdTables, SchemaPropagation schemaPropagation) {
    CommandOutput result = new CommandOutput().table("tables", COLUMNS, createdTables);
    schemaPropagation.addTo(result);
    List<DomainName> domains =
        createdTables.stream()
            .flatMap(created -> created.table().placement().domains().stream())
            .toList();
    SingleRegionDomainWarning.addTo(result, directory, domains::contains);
    output.print(result);
  }
}
