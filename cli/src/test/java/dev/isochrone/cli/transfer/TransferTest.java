package dev.isochrone.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.cli.Main;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Imports files into tables of two regions and exports them again. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class TransferTest {
  private static final Region EU = new Region("eu-west");
  private static final Region US = new Region("us-east");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private InProcessCluster cluster;
  private String endpoint;
  private Path dir;

  /** The result of a command. */
  private record CommandResult(int exitCode, String out, String err) {}

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;

    Column name = new Column("name", ValueType.STRING);
    Column people = new Column("people", ValueType.INT64);
    cluster =
        ClusterBuilder.in(dir.resolve("nodes"))
            .region(EU, 1)
            .region(US, 1)
            .tables(
                places(1, "a", name, people),
                places(2, "b", name, people),
                places(3, "open"),
                places(4, "open2"),
                places(5, "texts", name),
                places(6, "sheet", name))
            .start((node, fault) -> {
              throw new AssertionError(node.name(), fault);
            });
    endpoint = cluster.clientConfig().endpoints().get(0).toString();
  }

  /** Returns a table with the key (country, id); the country selects the home. */
  private static TableSpec places(int id, String name, Column... columns) {
    return new TableSpec(
        id,
        TableName.parse(name),
        List.of(new KeyColumn("country", KeyType.STRING), new KeyColumn("id", KeyType.INT64)),
        /* partitionKeyColumns= */ 1,
        List.of(columns),
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_ROW,
            new HomeRule.ByValue("country", new TreeMap<>(Map.of("FR", EU, "DE", EU, "US", US))),
            Partitioning.HASH),
        TableSpec.Versions.FIRST);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void importAndExport_everyFormat_preserveRows() throws Exception {
    Path file = dir.resolve("in.tsv");
    List<String> lines = new ArrayList<>(List.of("id\tcountry\tname\tpeople"));
    for (int id = 0; id < 1_500; id++) {
      lines.add(
          id
              + "\t"
              + List.of("FR", "DE", "US").get(id % 3)
              + "\tplace\\t"
              + id
              + "\t"
              + (id % 7 == 0 ? "" : id));
    }
    lines.add("0\tFR\tthe later one\t1");
    Files.write(file, lines);

    CommandResult imported = run("import", "a", file.toString(), "-o", "json");

    assertThat(imported.exitCode()).as(imported.err()).isZero();
    assertThat(imported.out())
        .contains("\"rows_read\":1501", "\"rows_written\":1501", "\"rows_refused\":0")
        .contains("\"rows_by_home\":{\"eu-west\":1001,\"us-east\":500}")
        .contains("\"ended\":\"end-of-file\"")
        .doesNotContain("resume_line");
    assertThat(imported.err()).isEmpty();
    for (String form : List.of("tsv.gz", "csv", "jsonl")) {
      Path first = dir.resolve("a." + form);
      exportAll("a", first, 1_500);
      assertThat(run("import", "b", first.toString()).exitCode()).isZero();
      Path second = dir.resolve("b." + form);
      exportAll("b", second, 1_500);
      assertThat(second).hasSameBinaryContentAs(first);
    }
    assertThat(run("get", "a", "FR/0").out()).contains("the later one");
  }

  @Test
  void importAndExport_jsonLines_preserveAnyDocument() throws Exception {
    Path file = dir.resolve("open.jsonl");
    Files.writeString(
        file,
        """
        {"country":"FR","id":1,"t":"tab\\t quote\\" 🎉","n":null,"d":{"$decimal":"1.50"},"l":[1,1.5,{"$bytes":"00ff"}]}
        {"country":"US","id":2,"m":{"$map":{"$uuid":1}},"w":{"$timestamp":"2026-11-22T08:00:00.000001Z"}}
        """);

    assertThat(run("import", "open", file.toString()).exitCode()).isZero();
    Path out = dir.resolve("open-out.jsonl");
    exportAll("open", out, 2);
    assertThat(run("import", "open2", out.toString()).exitCode()).isZero();
    Path again = dir.resolve("open2-out.jsonl");
    exportAll("open2", again, 2);

    assertThat(again).hasSameBinaryContentAs(out);
    assertThat(Files.readString(out))
        .contains("\"d\":{\"$decimal\":\"1.50\"}", "🎉", "{\"$map\":{\"$uuid\":1}}");
    CommandResult csv = run("export", "open", dir.resolve("open.csv").toString());
    assertThat(csv.exitCode()).isEqualTo(ExitCode.INPUT.number());
    assertThat(csv.err()).contains("--columns");
    for (String option : List.of("--ignore-unlisted-columns", "--drop-others")) {
      Path keys = dir.resolve("keys" + option + ".csv");
      CommandResult exported = run("export", "open", keys.toString(), option);
      assertThat(exported.exitCode()).as(exported.err()).isZero();
      assertThat(Files.readAllLines(keys)).contains("country,id", "FR,1");
    }
  }

  @Test
  void import_invalidLine_stopsOrIsSkipped() throws Exception {
    Path file = dir.resolve("bad.csv");
    Files.writeString(
        file, "country,id,name,people\nUS,901,x,1\nXX,902,x,2\nUS,903,x,y\nUS,904,x,4\n");

    CommandResult stopped =
        run("import", "open", file.toString(), "--types", "people:int64", "-o", "json");

    assertThat(stopped.exitCode()).isEqualTo(ExitCode.INPUT.number());
    assertThat(stopped.err()).startsWith("line 3, column country: ");
    assertThat(stopped.out())
        .contains(
            "\"rows_written\":1",
            "\"rows_refused\":1",
            "\"ended\":\"bad-line\"",
            "\"resume_line\":3");
    assertThat(run("get", "open", "US/904").exitCode()).isEqualTo(ExitCode.NEGATIVE.number());

    Path rejects = dir.resolve("rejects.jsonl");
    CommandResult skipped =
        run(
            "import",
            "open",
            file.toString(),
            "--types",
            "people:int64",
            "--from-line",
            "3",
            "--on-error",
            "skip",
            "--errors-max",
            "1",
            "--rejects",
            rejects.toString());

    assertThat(skipped.exitCode()).as(skipped.err()).isZero();
    assertThat(skipped.out()).contains("written       1\n", "refused       2\n");
    assertThat(skipped.err()).contains("line 3, ", "1 more invalid lines").doesNotContain("line 4");
    assertThat(Files.readAllLines(rejects))
        .hasSize(2)
        .last()
        .asString()
        .contains(
            "\"line\":4,\"column\":\"people\",\"reason\":\"'y' is not int64",
            "\"text\":\"US,903,x,y\"");
    assertThat(run("get", "open", "US/904").exitCode()).isZero();
    assertThat(run("import", "open", file.toString(), "--rejects", rejects.toString()).err())
        .contains("the file exists");
  }

  @Test
  void export_filtersByHomeAndLimit() throws Exception {
    Path file = dir.resolve("homes.jsonl");
    Files.writeString(
        file,
        """
        {"country":"FR","id":71}
        {"country":"US","id":72}
        {"country":"US","id":73}
        """);
    assertThat(run("import", "open2", file.toString()).exitCode()).isZero();
    Path out = dir.resolve("us.jsonl");
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          CommandResult result =
              run("export", "open2", out.toString(), "--home", "us-east", "--force");
          assertThat(result.exitCode()).as(result.err()).isZero();
          assertThat(Files.readAllLines(out))
              .filteredOn(line -> line.contains("\"id\":7"))
              .hasSize(2)
              .allMatch(line -> line.startsWith("{\"country\":\"US\",\"id\":7"));
        });

    CommandResult again =
        run("export", "open2", out.toString(), "--home", "us-east", "--limit", "1");
    assertThat(again.exitCode()).isEqualTo(ExitCode.INPUT.number());
    assertThat(again.err()).contains("--force");
    CommandResult single =
        run(
            "export",
            "open2",
            out.toString(),
            "--prefix",
            "US",
            "--limit",
            "1",
            "--force",
            "-o",
            "json");
    assertThat(single.out())
        .contains("\"rows\":1", "\"region\":\"us-east\"", "\"staleness_millis\":0");
    assertThat(Files.readAllLines(out)).hasSize(1);
    assertThat(dir).isDirectoryNotContaining("glob:**.part");
    Path link = Files.createSymbolicLink(dir.resolve("link.jsonl"), out);
    Files.setPosixFilePermissions(out, PosixFilePermissions.fromString("rw-r-----"));
    assertThat(run("export", "open2", link.toString(), "--prefix", "US", "--force").exitCode())
        .isZero();
    assertThat(Files.readAllLines(out)).hasSizeGreaterThan(1);
    assertThat(Files.getPosixFilePermissions(out))
        .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    assertThat(run("export", "open2", out.toString(), "--home", "mars", "--force").err())
        .contains("--home mars: must be one of");
  }

  @Test
  void import_invalidArguments_areExplained() throws Exception {
    assertThat(run("import", "open", dir.resolve("none.csv").toString()).err())
        .contains("the file does not exist");
    assertThat(run("export", "open", "x.txt").err())
        .contains("--format with one of [tsv, csv, jsonl]");
    Path file = Files.writeString(dir.resolve("t.csv"), "country,id\n");
    assertThat(run("import", "open", file.toString(), "--types", "x:int").err())
        .contains("unknown type int");
    assertThat(run("import", "open", file.toString(), "--in-flight", "0").exitCode())
        .isEqualTo(ExitCode.INPUT.number());
    Path notGzip = Files.writeString(dir.resolve("t.csv.gz"), "country,id\n");
    assertThat(run("import", "open", notGzip.toString()).err()).contains("t.csv.gz");
  }

  @Test
  void export_formulas_areCountedOrGuardedAndImportedAgain() throws Exception {
    Path file = dir.resolve("formulas.csv");
    Files.writeString(file, "country,id,name\nFR,-1,=1+1\nFR,2,'=1+1\n");
    assertThat(run("import", "sheet", file.toString()).exitCode()).isZero();
    Path plain = dir.resolve("plain.csv");
    Path guarded = dir.resolve("guarded.csv");

    assertThat(run("export", "sheet", guarded.toString(), "--prefix=FR", "--spreadsheet").out())
        .doesNotContain("formula");
    assertThat(guarded).hasContent("\uFEFF'country,id,name\nFR,-1,'=1+1\nFR,2,''=1+1\n");
    assertThat(run("import", "sheet", guarded.toString()).exitCode()).isZero();
    assertThat(run("export", "sheet", plain.toString(), "--prefix=FR").out())
        .containsPattern("formula cells +1; .* --spreadsheet");
    assertThat(plain).hasSameTextualContentAs(file);
    assertThat(run("export", "sheet", "--format=jsonl", "--spreadsheet").err())
        .contains("--spreadsheet requires TSV or CSV");
  }

  @Test
  void commands_controlCharactersInARow_neverPrintThem() throws Exception {
    String text = "\033[2J\177\233\u202E\u2066";
    String key = "FR/1";
    String row = DocumentJson.object().put("name", text).toString();
    assertThat(run("put", "texts", key, row).exitCode()).isZero();
    Path bad = Files.writeString(dir.resolve("controls.csv"), "country,id\nFR," + text + "\n");
    Path exported = dir.resolve("texts.jsonl");
    exportAll("texts", exported, 1);
    String json = run("get", "texts", key, "-o", "json").out();

    assertThat(new ObjectMapper().readTree(json).at("/row/name").asText()).isEqualTo(text);
    assertThat(
            List.of(
                json,
                run("get", "texts", key).out(),
                run("scan", "texts", "FR").out(),
                run("put", "texts", key, "{}", "--if-absent").err(),
                run("import", "texts", bad.toString()).err(),
                Files.readString(exported)))
        .allSatisfy(
            printed -> assertThat(printed).contains("\\u001B[2J\\u007F\\u009B\\u202E\\u2066"));
  }

  /** Retries until all rows have arrived in the region that serves the scan. */
  private void exportAll(String table, Path file, long rows) {
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          CommandResult result = run("export", table, file.toString(), "--force", "-o", "json");
          assertThat(result.exitCode()).as(result.err()).isZero();
          assertThat(result.out()).contains("\"rows\":" + rows + ",");
        });
  }

  private CommandResult run(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(List.of("--endpoints", endpoint, "--timeout", "30"));
    int exitCode =
        Main.run(
            new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
    return new CommandResult(exitCode, out.toString(), err.toString());
  }
}
