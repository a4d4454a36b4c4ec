package dev.isochrone.importer.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.importer.format.FieldDialect.DateOrder;
import dev.isochrone.importer.format.FieldFormat.Cell;
import dev.isochrone.importer.format.TabularRowReader.Header;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.testing.ForSeeds;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An ordinary file gives the rows of a clean one, and an ambiguous file names an option. */
@Tag("ci")
class DetectionTest {
  private static final TableSpec PLACES =
      Tables.places(
          1, "places", new Column("name", ValueType.STRING), new Column("day", ValueType.DATE));

  private TableSpec table = PLACES;
  private Header header = RoundTripTest.FIRST_LINE;
  private Optional<Charset> encoding = Optional.empty();
  private Optional<DateOrder> order = Optional.empty();
  private Format format = Format.CSV;
  private long fromLine = 1;
  private String detected = "";

  @ForSeeds
  void ordinaryFile_givesTheCleanRows_fromAnyLine(long seed) throws Exception {
    Random random = new Random(seed);
    String separator = pick(random, ",", ";", "\t", "|");
    String end = pick(random, "", separator) + pick(random, "\n", "\r\n", "\r");
    DateTimeFormatter dates =
        DateTimeFormatter.ofPattern(
            pick(random, "dd.MM.yyyy", "M/d/yyyy", "yyyy/MM/dd", "d MMM yyyy", "MMMM d, yyyy"),
            Locale.US);
    List<String> lines =
        new ArrayList<>(pick(random, List.of(), List.of("Städte, 2020; all", separator)));
    lines.add(pick(random, "country,id,name,day", "Country,ID,NAME, Day").replace(",", separator));
    long firstRow = lines.size() + 1L;
    List<String> expected = new ArrayList<>();
    int deciding = random.nextInt(10);
    for (int id = 0; id < 10; id++) {
      LocalDate day = LocalDate.of(2020, 1 + random.nextInt(12), id == deciding ? 13 : 1 + id);
      String name = pick(random, "Zoë", "a,b;c|d", "Crème 5 €");
      name += "x".repeat(random.nextInt(100) == 0 ? 70_000 : 0); // Longer than the buffer.
      lines.add(
          String.join(separator, "FR", "" + id, '"' + name + '"', '"' + dates.format(day) + '"'));
      expected.add("FR/" + id + " day=" + day + " name=" + name);
    }
    String charset = pick(random, "UTF-8", "UTF-16", "UTF-16LE", "x-UTF-16LE-BOM", "windows-1252");
    byte[] file = (String.join(end, lines) + end).getBytes(Charset.forName(charset));

    assertThat(read(file)).isEqualTo(expected);
    int skipped = random.nextInt(10);
    fromLine = firstRow + skipped;
    assertThat(read(file)).isEqualTo(expected.subList(skipped, 10));
  }

  /** The files that need no detection, with values that could mislead it. */
  @ForSeeds
  void fileThatReleasesRead_keepsItsRows_andNothingIsDetected(long seed) throws Exception {
    Random random = new Random(seed);
    table = Tables.places(1, "open");
    format = pick(random, Format.CSV, Format.TSV);
    FieldFormat writer = format == Format.CSV ? CsvFormat.COMMAS : new TsvFormat(true);
    String field = pick(random, "ID", "Country", "a;b;c;d", "country;id", "two\nlines", "a\rb");
    StringBuilder file = new StringBuilder(pick(random, "", "\uFEFF", "\r\n"));
    if (random.nextBoolean()) {
      file.append(line(writer, field, "country", "id").replace("a\\rb", "a\rb"));
    } else {
      header = new Header(List.of(field, "country", "id"), /* hasHeaderLine= */ false, 1);
    }
    List<String> expected = new ArrayList<>();
    for (int id = 0; id < 5; id++) {
      String text =
          pick(random, "id", "a;b;c", "a\tb|c", "a\rb", "\"\r\n", " Ã© ", "14.03.2020", "");
      file.append(line(writer, text, "FR", "" + id).replace("a\\rb", "a\rb"));
      expected.add("FR/" + id + " " + field + "=" + text);
    }

    assertThat(read(file.toString())).isEqualTo(expected);
    assertThat(detected).isEqualTo("{}");
  }

  @Test
  void swappableDate_withoutOneOrderInItsColumn_needsTheOption() throws Exception {
    String file =
        "country,id,day\nFR,1,03/04/2020\nFR,2,05/05/2020\nFR,3,31/02/2020\nFR,4,14.03.2020\n";
    String both = file + "FR,5,14/03/2020\nFR,6,03/14/2020\n";

    assertThat(read(file).get(0)).contains("line 2, column day", "neither order", "--date-order");
    assertThat(read(both).get(0)).contains("both orders", "--date-order");
    order = Optional.of(DateOrder.MDY);
    assertThat(read(both))
        .filteredOn(row -> row.startsWith("FR"))
        .containsExactly("FR/1 day=2020-03-04", "FR/2 day=2020-05-05", "FR/6 day=2020-03-14");
  }

  @ParameterizedTest
  @CsvSource({
    "3/14/2020 12:05 AM +01, 2020-03-13T23:05:00Z",
    "2020-03-14 03:05:06 pm UTC, 2020-03-14T15:05:06Z",
    "14-SEP-2020 9:05Z, 2020-09-14T09:05:00Z",
    "14.03.2020 10:00, --time-zone",
    "14.03.20 10:00Z, four digits",
    "14.03.2020 13:00 AM Z, from 1 to 12"
  })
  void timestamp_otherSpelling_isReadOrExplained(String text, String result) throws Exception {
    table = Tables.places(1, "places", new Column("at", ValueType.TIMESTAMP));

    assertThat(read("country,id,at\nFR,1," + text).get(0)).contains(result);
  }

  @Test
  void lineAboveTheHeader_isReported_orRefusedIfItCouldBeARow() throws Exception {
    assertThat(read("Places,,\n,,\ncountry,id,name\nFR,2,\n")).containsExactly("FR/2");
    assertThat(detected).isEqualTo("{\"skipped_title\":{\"line 1\":\"Places,,\"}}");
    assertThatThrownBy(() -> read("Places\ncountry;id;nmae\n")).hasMessageContaining("column nmae");

    String sorted = "FR,1,Lyon\ncountry,id,name\nFR,2,\n";
    assertThatThrownBy(() -> read(sorted)).hasMessageContainingAll("line 1", "--header-line 2");
    assertThatThrownBy(() -> read("FR,1,Lyon\n")).hasMessageContaining("--columns");
    header = new Header(List.of(), /* hasHeaderLine= */ true, 2);
    assertThat(read(sorted)).containsExactly("FR/2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "; | 12,5 & -0,125 & 1.234,50 & 1\u00A0234,5 | =12.5 & =-0.125 & =1234.50 & =1234.5",
        "; | 1.234 & 1,234 & 2,5 | =1234 & =1.234 & =2.5",
        "; | 1.234 & 1,234.5 & −2 & 1,234 | =1.234 & =1234.5 & =-2 & --decimal-comma",
        "; | 1.000 & 7 | --delimiter & =7",
        "tab | 1,234 & 2,5 | =1.234 & =2.5",
        "tab | 2,5 & 1.234 | =2.5 & --decimal-comma",
        "tab | 1.234 & 2,5 & 1.235 | =1.234 & from its start & =1.235"
      })
  void number_isReadIfTheFileShowsOneDecimalMark_fromAnyLine(
      String separator, String numbers, String results) throws Exception {
    table = Tables.places(1, "places", new Column("n", ValueType.DECIMAL));
    format = separator.equals("tab") ? Format.TSV : Format.CSV;
    String file =
        ("country;id;n & " + numbers)
            .replace(" & ", "\nFR;1;")
            .replace(";", separator.replace("tab", "\t"));

    fromLine = 2;
    for (String result : results.split(" & ", -1)) {
      assertThat(read(file).get(0) + "\n")
          .contains(result.startsWith("=") ? result + "\n" : result);
      fromLine++;
    }
  }

  @Test
  void valueLikeTheMissingKeysName_isNoHeader() {
    assertThatThrownBy(() -> read("country,name,day\nID,Country,\n"))
        .hasMessageContaining("whose columns are [country, name, day]");
  }

  @Test
  void tsv_withReturnsOrSemicolons_isRead() throws Exception {
    format = Format.TSV;

    assertThat(read("country\tid\rFR\t1\rFR\t2\r")).containsExactly("FR/1", "FR/2");
    assertThat(read("country;id\nFR;1\n")).containsExactly("FR/1");
  }

  @Test
  void trailingSeparator_hidesNoValue() throws Exception {
    assertThat(read("country,id,name,\nFR,1,Lyon, old\n").get(0)).contains("field 4 has a value");
    assertThat(read("country,id,name,day\nFR,1,a,b,\n").get(0)).contains("too many fields");
    header = new Header(List.of("country", "id"), /* hasHeaderLine= */ false, 1);
    assertThat(read("FR|1|\nFR|2|\n")).containsExactly("FR/1", "FR/2");
  }

  @ParameterizedTest
  @CsvSource({
    "windows-1250, Dvořák",
    "windows-1250, Łódź",
    "windows-1251, Москва",
    "Shift_JIS, 東京",
    "IBM850, Köln"
  })
  void otherCodePage_needsTheOption(Charset charset, String name) throws Exception {
    byte[] file = ("country,id,name\nFR,1," + name).getBytes(charset);

    assertThat(read(file).get(0)).contains("--encoding");
    encoding = Optional.of(charset);
    assertThat(read(file)).containsExactly("FR/1 name=" + name);
  }

  @Test
  void damagedUnicode_losesOnlyTheDamagedLine() throws Exception {
    List<String> mixed = read("country,id,name\nFR,1,Zoé\nFR,2,ZoÃ©\n".getBytes(Encodings.WESTERN));
    byte[] wide = "country,id,name\nFR,1,Lyon".getBytes(StandardCharsets.UTF_16LE);

    assertThat(mixed.get(0)).contains("--encoding");
    assertThat(mixed.get(1)).isEqualTo("FR/2 name=Zoé");
    assertThat(read(Arrays.copyOf(wide, wide.length - 1)).get(0)).contains("damaged");
  }

  @SafeVarargs
  private static <T> T pick(Random random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String line(FieldFormat writer, String... texts) {
    return writer.line(Arrays.stream(texts).<Cell>map(Cell.Text::new).toList());
  }

  private List<String> read(String file) throws Exception {
    return read(file.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads the bytes as a file, and as a pipe that delivers few at a time. */
  private List<String> read(byte[] file) throws Exception {
    InputStream pipe =
        new ByteArrayInputStream(file) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            return super.read(into, offset, Math.min(pos < 999 ? 3 : 999, length));
          }
        };
    ForkableInput.Opener opener = () -> new ByteArrayInputStream(file);
    List<String> rows = read(new ForkableInput(opener.open(), Optional.of(opener)));
    assertThat(read(new ForkableInput(pipe, Optional.empty()))).isEqualTo(rows);
    return rows;
  }

  private List<String> read(ForkableInput input) throws Exception {
    FieldDialect dialect = new FieldDialect(Optional.empty(), false, Optional.empty(), order);
    ColumnMapping mapping =
        ColumnMapping.of(
            table,
            new ColumnMapping.Options(
                List.of(), Map.of(), Set.of(), ColumnMapping.Empty.ABSENT, dialect));
    RowValidator validator = new RowValidator(Tables.directory(), table);
    try (input) {
      ByteLines lines = new ByteLines(input, encoding);
      RowReader reader =
          format == Format.CSV
              ? TabularRowReader.csv(lines, Optional.empty(), header, mapping, validator)
              : TabularRowReader.tsv(lines, /* escaped= */ true, header, mapping, validator);
      reader.skipTo(fromLine);
      List<String> rows = new ArrayList<>();
      for (Optional<ParsedLine> line = reader.next(); line.isPresent(); line = reader.next()) {
        rows.add(describe(line.get()));
      }
      detected = lines.detections().toJson().toString();
      return rows;
    }
  }

  private static String describe(ParsedLine line) {
    if (!(line instanceof ParsedLine.Row row)) {
      return ((ParsedLine.BadLine) line).message();
    }
    StringBuilder text = new StringBuilder(KeyText.format(row.key()));
    row.document()
        .fields()
        .forEach(
            (name, value) -> text.append(" " + name + "=" + ValueText.format(value).orElseThrow()));
    return text.toString();
  }
}
