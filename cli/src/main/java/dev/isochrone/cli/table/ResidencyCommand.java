package dev.isochrone.cli.table;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.CommandGroup;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.cli.relocation.RelocationRun;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Relocations;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone residency}. */
@Command(
    name = "residency",
    description =
        "Creates, changes, lists, checks and drops residency domains: sets of regions that rows never leave.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ResidencyCommand.Create.class,
      ResidencyCommand.Alter.class,
      ResidencyCommand.Listing.class,
      ResidencyCheckCommand.class,
      ResidencyCommand.Drop.class,
      CommandLine.HelpCommand.class
    },
    footerHeading = "%nExample:%n",
    footer = "  isochrone residency create atlantic --regions eu-west,us-east")
public final class ResidencyCommand extends CommandGroup {
  private static DomainName name(String text) throws InputException {
    try {
      return new DomainName(text);
    } catch (IllegalArgumentException e) {
      throw new InputException(
          text + ": not a valid domain name; use at most 32 characters of a-z, 0-9 and hyphens");
    }
  }

  private static ResidencyDomain domain(String name, List<String> regions) throws InputException {
    SortedSet<Region> named = new TreeSet<>();
    for (String region : regions) {
      if (!Region.isName(region)) {
        throw new InputException("--regions " + region + ": not a region's name, such as eu-west");
      }
      named.add(new Region(region));
    }
    return new ResidencyDomain(name(name), named);
  }

  private static Optional<ResidencyDomain> findDomain(Directory directory, DomainName name) {
    return Optional.ofNullable(directory.domains().get(name));
  }

  /** {@code isochrone residency create}. */
  @Command(
      name = "create",
      description = {
        "Creates a residency domain.",
        "A domain that already exists with the same regions is left unchanged."
      },
      footer = "  isochrone residency create atlantic --regions eu-west,us-east")
  static final class Create extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The domain's name, such as eu.")
    private String name = "";

    @Option(
        names = "--regions",
        required = true,
        split = ",",
        paramLabel = "REGION",
        description = "The regions that may store the rows of this domain.")
    private List<String> regions = List.of();

    @Override
    protected ExitCode run() throws Exception {
      ResidencyDomain domain = domain(name, regions);
      IsochroneClient client = connect();
      boolean existed = findDomain(client.directory(), domain.name()).equals(Optional.of(domain));
      client.schema().createDomain(domain);
      SchemaPropagation propagation =
          SchemaPropagation.await(
              client,
              directory -> findDomain(directory, domain.name()).equals(Optional.of(domain)));
      print(client.directory(), domain, existed, propagation);
      return ExitCode.DONE;
    }

    private void print(
        Directory directory,
        ResidencyDomain domain,
        boolean existed,
        SchemaPropagation propagation) {
      CommandOutput result =
          new CommandOutput()
              .add("domain", "domain", domain.name())
              .text("done", existed ? "already exists" : "created")
              .json("created", !existed)
              .add("regions", "regions", domain.regions());
      propagation.addTo(result);
      SingleRegionDomainWarning.addTo(result, directory, domain.name()::equals);
      output.print(result);
    }
  }

  /** {@code isochrone residency alter}. */
  @Command(
      name = "alter",
      description = {
        "Changes the regions of a domain, while its tables are read and written.",
        "New members get the rows, and former ones forget them. A region that leaves must be no home of these tables."
      },
      footer = "  isochrone residency alter atlantic --regions eu-west,us-east,ap-south --dry-run")
  static final class Alter extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The domain.")
    private String name = "";

    @Option(
        names = "--regions",
        required = true,
        split = ",",
        paramLabel = "REGION",
        description = "All regions that the domain shall have.")
    private List<String> regions = List.of();

    @Mixin private RelocationRun.Options options = new RelocationRun.Options();

    @Override
    protected ExitCode run() throws Exception {
      Relocations.Change change = Relocations.Change.of(domain(name, regions));
      return new RelocationRun(connect().relocations(), err(), output::print).run(change, options);
    }
  }

  /** {@code isochrone residency list}. */
  @Command(
      name = "list",
      description = "Lists all residency domains with their regions and tables.",
      footer = "  isochrone residency list -o json")
  static final class Listing extends ClientCommand {
    @Override
    protected ExitCode run() throws Exception {
      print(connect().directory());
      return ExitCode.DONE;
    }

    private void print(Directory directory) {
      TableColumns<ResidencyDomain> columns =
          new TableColumns<ResidencyDomain>()
              .add("DOMAIN", "domain", ResidencyDomain::name)
              .add("REGIONS", "regions", ResidencyDomain::regions)
              .add("TABLES", "tables", domain -> tables(directory, domain.name()));
      CommandOutput result =
          new CommandOutput().table("domains", columns, directory.domains().values());
      SingleRegionDomainWarning.addTo(result, directory, domain -> true);
      output.print(result);
    }

    private static List<TableName> tables(Directory directory, DomainName domain) {
      return directory.tables().values().stream()
          .filter(table -> isBound(table, domain))
          .map(TableSpec::name)
          .toList();
    }

    private static boolean isBound(TableSpec table, DomainName domain) {
      return table.placement().domains().contains(domain);
    }
  }

  /** {@code isochrone residency drop}. */
  @Command(
      name = "drop",
      description = {
        "Drops a residency domain that no table uses.",
        "Succeeds if the domain does not exist."
      },
      footer = "  isochrone residency drop atlantic")
  static final class Drop extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The domain.")
    private String name = "";

    @Override
    protected ExitCode run() throws Exception {
      DomainName domain = ResidencyCommand.name(name);
      IsochroneClient client = connect();
      boolean existed = findDomain(client.directory(), domain).isPresent();
      client.schema().dropDomain(domain);
      SchemaPropagation propagation =
          SchemaPropagation.await(client, directory -> findDomain(directory, domain).isEmpty());
      CommandOutput result =
          new CommandOutput()
              .add("domain", "domain", domain)
              .text("done", existed ? "dropped" : "nothing: the domain does not exist")
              .json("dropped", existed);
      propagation.addTo(result);
      output.print(result);
      return ExitCode.DONE;
    }
  }
}
