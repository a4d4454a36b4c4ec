package dev.isochrone.cli.row;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.cli.command.ConnectionOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputOptions;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Isolation;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.client.Transaction;
import dev.isochrone.importer.format.ConversionException;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.importer.format.JsonRowReader;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/**
 * The commands of {@code isochrone shell} from {@code begin} to {@code commit} or {@code rollback}.
 * A transaction that has failed refuses all statements until the user ends it, so that none runs
 * outside it by mistake.
 */
@Command(name = "isochrone*>", mixinStandardHelpOptions = true, scope = ScopeType.INHERIT)
public final class TransactionCommands implements AutoCloseable {
  private static final Set<String> CONTROLS =
      Set.of("begin", "commit", "rollback", "savepoint", "release");

  private static final Set<String> STATEMENTS = Set.of("get", "scan", "put", "delete", "del");

  /** Other commands that run while a transaction is open, because they touch no rows. */
  private static final Set<String> UNRELATED = Set.of("help", "status", "transactions", "where");

  private @Nullable Begun begun;

  private record Begun(IsochroneClient client, Transaction transaction) {
    TableSpec spec(Table table) {
      return client.directory().table(table.name()).orElseThrow();
    }

    /** Adds what every answer says. */
    CommandOutput describe(CommandOutput output) {
      return output
          .add("round trips", "round_trips", transaction.roundTrips())
          .json("transaction", transaction.id());
    }
  }

  /** Whether a transaction has begun, and was neither committed nor rolled back. */
  public boolean isActive() {
    return begun != null;
  }

  /**
   * Whether a line with this first word is for this class.
   *
   * @throws InputException the command would run outside the active transaction
   */
  public boolean takes(String command) throws InputException {
    boolean takes = CONTROLS.contains(command) || (isActive() && STATEMENTS.contains(command));
    if (!takes && isActive() && !UNRELATED.contains(command)) {
      throw new InputException(
          "'" + command + "' does not run in a transaction; first 'commit' or 'rollback'");
    }
    return takes;
  }

  @Command(name = "begin", description = "Begins a transaction.")
  void begin(
      @Mixin ConnectionOptions connection,
      @Option(
              names = "--read-committed",
              description = "Give each read its own snapshot, and validate only locked rows.")
          boolean isReadCommitted,
      @Option(
              names = "--waive-standbys",
              description = "A commit over regions is faster, but a failover can tear it.")
          boolean waivesStandbys)
      throws InputException, RefusedException {
    if (isActive()) {
      throw new InputException("a transaction has begun; end it with 'commit' or 'rollback'");
    }
    IsochroneClient client = connection.connect();
    Isolation isolation = isReadCommitted ? Isolation.READ_COMMITTED : Isolation.SERIALIZABLE;
    begun = new Begun(client, client.begin(new Transaction.Options(isolation, waivesStandbys)));
  }

  @Command(name = "get", description = "Reads a row.")
  int get(
      @Mixin RowParameters row,
      @Option(names = "--for-update", description = "Lock the row until the transaction ends.")
          boolean isForUpdate,
      @Mixin OutputOptions output)
      throws InputException, RefusedException {
    Begun open = open();
    Table table = open.client().table(row.table());
    Optional<Document> found =
        isForUpdate
            ? open.transaction().getForUpdate(table, row.key())
            : open.transaction().get(table, row.key());
    output.print(
        open.describe(
            new CommandOutput()
                .text("row", found.map(DocumentJson::text).orElse("none"))
                .json("found", found.isPresent())
                .json("row", found.map(DocumentJson::toJson))));
    return (found.isPresent() ? ExitCode.DONE : ExitCode.NEGATIVE).number();
  }

  @Command(name = "scan", description = "Prints the rows of a key range, one per line.")
  void scan(@Mixin RangeParameters range, @Mixin OrderOption order, @Mixin OutputOptions output)
      throws InputException, RefusedException {
    Begun open = open();
    Table table = open.client().table(range.table());
    ScanOptions options = order.applyTo(ScanOptions.DEFAULT.withLimit(range.limit()));
    long rows = 0;
    try (RowScan scan = open.transaction().scan(table, range.in(open.spec(table)), options)) {
      for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next(), rows++) {
        String key = KeyText.format(row.get().key());
        ObjectNode document = DocumentJson.toJson(row.get().document().orElseThrow());
        output.printLine(
            KeyText.forTerminal(key) + "  " + DocumentJson.text(document),
            DocumentJson.object().put("key", key).set("row", document));
      }
    }
    output.print(open.describe(new CommandOutput().add("rows", "rows", rows)));
  }

  @Command(name = "put", description = "Replaces a row.")
  void put(
      @Mixin RowParameters row,
      @Parameters(index = "2", paramLabel = "DOCUMENT", description = "A JSON object.") String json)
      throws InputException, RefusedException, ConversionException {
    Begun open = open();
    Table table = open.client().table(row.table());
    Document document = JsonRowReader.document(ColumnView.of(open.spec(table)).writable(), json);
    open.transaction().put(table, row.key(), document);
    open.transaction().flush();
  }

  @Command(name = "delete", aliases = "del", description = "Deletes a row.")
  void delete(@Mixin RowParameters row) throws InputException, RefusedException {
    Begun open = open();
    open.transaction().delete(open.client().table(row.table()), row.key());
    open.transaction().flush();
  }

  @Command(name = "savepoint", description = "Sets a savepoint.")
  void savepoint(@Parameters(paramLabel = "NAME") String name)
      throws InputException, RefusedException {
    open().transaction().savepoint(name);
  }

  @Command(name = "release", description = "Forgets a savepoint, and keeps the writes after it.")
  void release(@Parameters(paramLabel = "NAME") String name)
      throws InputException, RefusedException {
    open().transaction().release(name);
  }

  @Command(
      name = "rollback",
      description = "Undoes the transaction, or its writes after a savepoint.")
  void rollBack(
      @Parameters(arity = "0..2", paramLabel = "to NAME", hideParamSyntax = true)
          @Nullable List<String> words)
      throws InputException, RefusedException {
    if (words == null) {
      close();
    } else if (words.size() == 2 && words.get(0).equals("to")) {
      open().transaction().rollBackTo(words.get(1));
    } else {
      throw new InputException("write 'rollback', or 'rollback to NAME'");
    }
  }

  @Command(name = "commit", description = "Commits the transaction.")
  void commit(@Mixin WriteConcernOption concern, @Mixin OutputOptions output)
      throws InputException, RefusedException {
    Begun last = begun();
    try {
      Transaction.Committed committed = last.transaction().commit(concern.concern());
      output.print(
          last.describe(new CommandOutput().add("committed at", "hlc", committed.time()))
              .add("session", "session", committed.sessionToken()));
    } finally {
      close();
    }
  }

  private Begun open() throws InputException {
    Begun last = begun();
    if (!last.transaction().isOpen()) {
      throw new InputException("the transaction has failed; end it with 'rollback'");
    }
    return last;
  }

  private Begun begun() throws InputException {
    if (begun == null) {
      throw new InputException("there is no transaction; start one with 'begin'");
    }
    return begun;
  }

  /** Rolls back the transaction, if there is one. */
  @Override
  public void close() {
    if (begun != null) {
      begun.transaction().rollBack();
      begun.client().close();
      begun = null;
    }
  }
}
