package dev.isochrone.server.audit;

import static dev.isochrone.server.audit.TestLog.append;
import static dev.isochrone.server.audit.TestLog.problems;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.testing.ForSeeds;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class AuditVerifierTest {
  @TempDir Path dir;

  private TestLog test;
  private AuditLog log;
  private List<String> lines;

  @BeforeEach
  void write() throws IOException {
    test = new TestLog(dir, 64 << 10);
    log = test.open();
    append(log, 39);
    lines = new ArrayList<>(test.lines());
  }

  @AfterEach
  void close() {
    log.close();
  }

  @ForSeeds(10)
  void verify_anyChangedByteOrRemovedLine_isFound(long seed) throws IOException {
    Random random = new Random(seed);
    append(log, 1 + random.nextInt(200)); // With some seeds the size limit removes files.
    assertThat(problems(log, 0)).isEmpty();
    for (int i = 0; i < 20; i++) {
      Path file = test.files().get(random.nextInt(test.files().size()));
      byte[] original = Files.readAllBytes(file);
      byte[] changed = original.clone();
      changed[random.nextInt(changed.length)] ^= (byte) (1 + random.nextInt(255));
      List<String> fewer = new ArrayList<>(Files.readAllLines(file));
      fewer.remove(random.nextInt(fewer.size()));

      Files.write(file, changed);
      assertThat(problems(dir)).isNotEmpty();
      Files.write(file, fewer);
      assertThat(problems(log, 0)).isNotEmpty();
      Files.write(file, original);
    }
  }

  @Test
  void verify_eachByteOfALastLineAsWhiteSpaceOrOtherCase_isFound() {
    byte[] original = (lines.get(0) + "\n").getBytes(StandardCharsets.US_ASCII);
    for (int at = 0; at < original.length; at++) {
      for (int value : new int[] {' ', '\r', '\n', '0', original[at] ^ 0x20}) {
        byte[] changed = original.clone();
        changed[at] = (byte) value;
        AuditVerifier verifier = new AuditVerifier();
        AuditVerifier.Source source = verifier.files("file");
        LineSplitter splitter = new LineSplitter();
        splitter.split(changed).forEach(source::accept);
        splitter.rest().ifPresent(source::acceptUnterminated);

        assertThat(verifier.finish(false).problemCount() > 0).isEqualTo(value != original[at]);
      }
    }
  }

  @Test
  void verify_swappedRecords_isFound() throws IOException {
    Collections.swap(lines, 5, 6);

    assertThat(problems(export("a", lines)))
        .anyMatch(problem -> problem.contains("lacks record 6"));
  }

  @Test
  void verify_insertedRecordWithValidHash_isFound() throws IOException {
    lines.add(5, rewrite(lines, 5).get(5));

    assertThat(problems(export("a", lines)))
        .singleElement()
        .asString()
        .contains("record 6 of eu-a has two different hashes");
  }

  @Test
  void verify_repeatedRecords_areOnlyAcceptedInExports() throws IOException {
    lines.addAll(20, List.copyOf(lines.subList(10, 20)));

    assertThat(problems(export("a", lines))).isEmpty();
    assertThat(problems(export("000000000000000001.jsonl", lines)))
        .first()
        .asString()
        .contains("out of order or inserted");
  }

  @Test
  void verify_rewrittenChain_needsAWitness() throws IOException {
    Path earlier = export("earlier", lines.subList(0, 20));
    Path forged = export("forged", rewrite(lines, 10));

    assertThat(problems(forged)).isEmpty();
    assertThat(problems(forged, earlier))
        .singleElement()
        .asString()
        .contains("record 11 of eu-a", "rewritten");
    assertThat(problems(log, 0, forged)).singleElement().asString().contains("rewritten");
  }

  @Test
  void verify_endCutOffWhileNodeWasDown_needsAWitness() throws IOException {
    Path earlier = export("earlier", lines);
    log.close();
    List<String> last = Files.readAllLines(test.lastFile());
    for (Path file : test.files().subList(1, test.files().size())) {
      Files.delete(file);
    }
    assertThat(last).isNotEqualTo(test.lines());

    assertThat(problems(dir)).isEmpty();
    assertThat(problems(dir, earlier))
        .singleElement()
        .asString()
        .contains("to 40 of eu-a: its end was cut off");
    log = test.open();
    assertThat(problems(log, 0, earlier)).anyMatch(problem -> problem.contains("cut off"));
  }

  @Test
  void verify_emptiedDirectory_isFoundByAnExport() throws IOException {
    Path earlier = export("earlier", lines);
    log.close();
    for (Path file : test.files()) {
      Files.delete(file);
    }
    log = test.open();

    assertThat(problems(log, 0, earlier))
        .singleElement()
        .asString()
        .contains("more than one chain");
  }

  @Test
  void verify_emptiedFilesOfStoppedNode_isFound() throws IOException {
    Path earlier = export("earlier", lines);
    log.close();
    for (Path file : test.files()) {
      Files.write(file, new byte[0]);
    }

    assertThat(problems(dir, earlier)).singleElement().asString().contains("has no records");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void verify_additionBehindEndOfRunningNode_isFound(boolean isNewFile) throws IOException {
    Path file = isNewFile ? test.directory.resolve("000000000000000041.jsonl") : test.lastFile();
    String before = isNewFile ? "" : Files.readString(file);
    AuditRecord next = AuditRecord.after(log.end().head(), "eu-a", "eu", test.entries().get(1));

    Files.writeString(file, before + "x");
    assertThat(problems(log, 0)).singleElement().asString().contains("ends within a line");
    Files.writeString(file, before + next.line() + "\n");
    assertThat(problems(log, 0)).singleElement().asString().contains("did not write");
  }

  @Test
  void verify_exportShorterThanCursor_isFound() throws IOException {
    AuditVerifier verifier = new AuditVerifier();
    verifier.addCursor("eu-a", log.end().head());
    AuditFileReader.read(export("a", lines.subList(0, 39)), verifier);

    assertThat(verifier.finish(false).problems())
        .singleElement()
        .asString()
        .contains("lack record 40");
  }

  @Test
  void verify_dailyExports_mustBeComplete() throws IOException {
    Path first = export("1", lines.subList(0, 10));
    Path second = export("2", lines.subList(10, 20));
    Path third = export("3", lines.subList(20, 40));

    assertThat(problems(third, first, second)).isEmpty();
    assertThat(problems(first, third)).containsExactly("no source has records 11 to 20 of eu-a");
    assertThat(problems(second, third))
        .singleElement()
        .asString()
        .contains("records 1 to 10", "--partial");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void verify_exportSavedByAnEditor_hasTheSameResult(String charset) throws IOException {
    Path file = dir.resolve("edited");
    String text = "\ufeff" + String.join(" \r\n\r\n", lines);

    Files.writeString(file, text, Charset.forName(charset));
    assertThat(problems(log, 0, file)).isEmpty();
    Files.writeString(file, text.replace("number 7", "number 8"), Charset.forName(charset));
    assertThat(problems(file)).first().asString().contains("line 15 was changed");
  }

  @Test
  void verify_exportReformattedByAShipper_namesTheCauseOnce() throws IOException {
    lines.replaceAll(line -> "{\"host\": \"x\", " + line.substring(1));

    assertThat(problems(export("a", lines)))
        .singleElement()
        .asString()
        .contains("ship lines unchanged");
  }

  private Path export(String name, List<String> content) throws IOException {
    return Files.write(dir.resolve(name), content);
  }

  /** Changes one record, and computes all hashes from there on again. */
  private static List<String> rewrite(List<String> lines, int index) {
    List<String> forged = new ArrayList<>(lines.subList(0, index));
    ChainHead head = AuditRecord.parse(lines.get(index - 1)).orElseThrow().head();
    for (String line : lines.subList(index, lines.size())) {
      AuditEntry entry =
          AuditRecord.parse(forged.size() == index ? line.replace("alice", "bob") : line)
              .orElseThrow()
              .entry();
      AuditRecord record = AuditRecord.after(head, "eu-a", "eu", entry);
      forged.add(record.line());
      head = record.head();
    }
    return forged;
  }
}
