package dev.isochrone.cli.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports a spreadsheet's file into a table that SQL defines. */
@Tag("full")
class SqlImportTest {
  private static final String SHEET =
      "Orders;;;;\rID;Größe;Due Date;SEEN;\r1;groß;03.04.2020;14 Mar 2020 9:05;\r2;zwölf;x;;\r3;;14.03.2020;;\r4;;05.04.2020;;\r";

  @Test
  void import_ordinaryFile_isReadReportedAndResumed(@TempDir Path dir) throws Exception {
    try (SmallRegions cluster = new SmallRegions(dir, "eu-west")) {
      cluster.startAll("eu-west");
      String at = cluster.endpoint("eu-west");
      Outcomes.done(
          Command.at(
              at,
              "sql",
              "CREATE TABLE t (id serial PRIMARY KEY, größe text, due_date date, seen timestamp)"));
      Path file = Files.writeString(dir.resolve("t.txt"), SHEET, StandardCharsets.ISO_8859_1);
      Path rejects = dir.resolve("rejects.jsonl");

      Command stopped = Command.at(at, "import", "t", file.toString(), "--rejects=" + rejects);
      Command resumed = Command.at(at, "import", "t", file.toString(), "--from-line=6", "-o=json");

      assertThat(stopped.out())
          .as(stopped.err())
          .contains("--from-line 4", "encoding: windows-1252", "line 1: Orders;;;;", "ID: id");
      assertThat(Files.readString(rejects)).contains("\"line\":4", "2;zwölf;x;;");
      assertThat(resumed.out())
          .contains(
              "\"separator\":\";\"",
              "\"line_end\":\"CR\"",
              "\"dates\":{\"due_date\":\"05.04.2020 is 2020-04-05\"}");
      assertThat(Command.at(at, "sql", "COPY (SELECT * FROM t ORDER BY id) TO STDOUT CSV").out())
          .isEqualTo("1,groß,2020-04-03,2020-03-14 09:05:00\n4,,2020-04-05,\n");

      Files.writeString(file, "id\tdue_date\n7\t03/04/2020\n8\t\\N\n\"9\"\t\n");
      assertThat(
              Command.at(
                      at, "import", "t", file.toString(), "--date-order=mdy", "--encoding=latin1")
                  .err())
          .startsWith("line 4: ")
          .contains("--format tsv");
      Files.writeString(file, "{\"id\": 9}\n", StandardCharsets.UTF_16);
      Outcomes.done(Command.at(at, "import", "t", file.toString()));
    }
  }
}
