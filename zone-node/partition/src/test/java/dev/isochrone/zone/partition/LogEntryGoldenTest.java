package dev.isochrone.zone.partition;

import static dev.isochrone.zone.partition.GoldenEntry.at;
import static dev.isochrone.zone.partition.GoldenEntry.put;
import static dev.isochrone.zone.partition.GoldenEntry.version;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.rows.WriteFingerprint;
import dev.isochrone.zone.partition.state.LogEntryCodec;
import dev.isochrone.zone.partition.state.LogEntryCodecTest;
import dev.isochrone.zone.partition.state.PartitionState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the encoding against golden files, which represent existing logs. An independent program
 * created them from docs/formats.md. They are read and written back byte for byte and must never be
 * edited; checksums enforce that.
 */
class LogEntryGoldenTest {
  @ParameterizedTest
  @EnumSource
  void decode_goldenFile_givesExpectedEntry(GoldenEntry golden)
      throws IOException, FormatException {
    assertThat(LogEntryCodec.decode(ByteBuffer.wrap(golden.content()))).isEqualTo(golden.entry());
  }

  @ParameterizedTest
  @EnumSource
  void encode_expectedEntry_givesGoldenBytes(GoldenEntry golden) throws IOException {
    assertThat(LogEntryCodecTest.bytes(golden.entry())).isEqualTo(golden.content());
  }

  @ParameterizedTest
  @EnumSource
  void goldenFile_matchesChecksum(GoldenEntry golden) throws IOException, NoSuchAlgorithmException {
    byte[] sum = MessageDigest.getInstance("SHA-256").digest(golden.file());

    assertThat(HexFormat.of().formatHex(sum)).isEqualTo(golden.sha256);
  }

  /**
   * Fingerprints are stored on disk. An independent program computed these from docs/formats.md.
   */
  @Test
  void fingerprint_otherRouting_isEqual() {
    RowCommand.Write write =
        new RowCommand.Write(
            Optional.empty(), List.of(put(Condition.Absent.ABSENT), deleteBlindly(2)));
    RowCommand.Write rerouted =
        new RowCommand.Write(
            Optional.empty(), List.of(put(Condition.Absent.ABSENT), deleteBlindly(8)));

    assertThat(WriteFingerprint.of(write)).isEqualTo(0x6b2b73ed7c210c28L);
    assertThat(WriteFingerprint.of(rerouted)).isEqualTo(WriteFingerprint.of(write));
    assertThat(
            WriteFingerprint.of(
                new RowCommand.Write(Optional.empty(), List.of(put(Condition.None.NONE)))))
        .isNotEqualTo(
            WriteFingerprint.of(
                new RowCommand.Write(Optional.empty(), List.of(put(Condition.Absent.ABSENT)))));
  }

  /**
   * The causal context is part of the request; a write without a context has the original
   * fingerprint.
   */
  @Test
  void fingerprint_withContext_differs() {
    CausalContext causalContext = CausalContext.EMPTY.with(new Stamp(at(5), new Origin(2)));
    long blind =
        WriteFingerprint.of(
            new RowCommand.Write(Optional.empty(), List.of(put(Condition.None.NONE))));

    assertThat(blind).isEqualTo(0x16b47503d289a85bL);
    assertThat(fingerprint(causalContext)).isEqualTo(0xe3d4d2f67510470eL).isNotEqualTo(blind);
    assertThat(fingerprint(CausalContext.EMPTY)).isNotIn(blind, fingerprint(causalContext));
    assertThat(fingerprint(causalContext.with(new Stamp(at(4), new Origin(3)))))
        .isNotIn(blind, fingerprint(causalContext));
  }

  private static long fingerprint(CausalContext causalContext) {
    Mutation blind = put(Condition.None.NONE);
    Mutation read =
        new Mutation(
            blind.key(),
            blind.document(),
            blind.condition(),
            blind.routedBy(),
            blind.writtenBy(),
            Optional.of(causalContext));
    return WriteFingerprint.of(new RowCommand.Write(Optional.empty(), List.of(read)));
  }

  private static Mutation deleteBlindly(int ruleVersion) {
    return new Mutation(
        Entries.key(200),
        Optional.empty(),
        new Condition.IsVersion(version(41)),
        new Mutation.RoutedBy(ruleVersion, 3, 0),
        new RowVersion.WrittenBy(4, ruleVersion),
        Optional.empty());
  }

  @Test
  void everyCommandKind_hasGoldenFile() {
    List<Command> golden =
        Stream.of(GoldenEntry.values()).flatMap(file -> file.entry().commands().stream()).toList();
    Set<Class<?>> covered = golden.stream().map(Command::getClass).collect(Collectors.toSet());

    for (Class<?> command : covered) {
      Class<?> family =
          Objects.requireNonNullElse(command.getDeclaringClass(), command.getInterfaces()[0]);
      assertThat(covered)
          .containsAll(Stream.of(family.getPermittedSubclasses()).filter(Class::isRecord).toList());
    }
    assertThat(PartitionState.COMMANDS.kinds())
        .extracting(CommandKind::name)
        .hasSameElementsAs(golden.stream().map(PartitionState.COMMANDS::nameOf).toList());
  }
}
