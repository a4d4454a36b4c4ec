package dev.isochrone.replication;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.Transcript.Line;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the transcripts in src/test/resources/transcripts/receiver. */
class LinkReceiverTranscriptTest {
  private static final ClusterId CLUSTER = new ClusterId("0".repeat(32));

  private LinkReceiver receiver = receiver(Line.parse("target"));

  static Stream<String> transcripts() throws IOException {
    return Transcript.in("receiver");
  }

  @ParameterizedTest
  @MethodSource("transcripts")
  void transcript_matches(String transcript) throws IOException {
    Transcript.play(transcript, this::play);
  }

  private String play(Line line) {
    StringBuilder out = new StringBuilder();
    if (line.word(0).equals("target")) {
      receiver = receiver(line);
    } else {
      receiver.on(event(line)).forEach(effect -> out.append(show(effect)).append('\n'));
    }
    return out.toString();
  }

  private static LinkReceiver receiver(Line line) {
    Peer self = new Peer(new Region("us-east"), new Origin(2));
    int credits = (int) line.number("credits", 3);
    return new LinkReceiver(new LinkTarget(CLUSTER, self, FeatureLevels.SUPPORTED, credits));
  }

  private static ReceiverEvent event(Line line) {
    return switch (line.word(0)) {
      case "hello" -> new ReceiverEvent.HelloReceived(hello(line), progress(line));
      case "batch" -> new ReceiverEvent.BatchReceived(batch(line));
      case "unfit" ->
          new ReceiverEvent.InvalidMessage(Refusal.of(RefusalCode.valueOf(line.word(1)), "no"));
      case "applied" ->
          new ReceiverEvent.Applied(
              line.number(1),
              Outcome.done(
                  new Inbox.Applied(line.number(2), new HlcTimestamp(line.number("frontier", 0)))));
      case "failed" ->
          new ReceiverEvent.Applied(
              line.number(1), Outcome.refused(Refusal.of(RefusalCode.valueOf(line.word(2)), "no")));
      case "ended" -> new ReceiverEvent.Ended();
      default -> throw new IllegalArgumentException(line.word(0));
    };
  }

  private static Hello hello(Line line) {
    LinkSource from =
        new LinkSource(
            new ClusterId(line.option("cluster", "0").repeat(32)),
            new Region("eu-west"),
            source(line),
            new FeatureLevels((int) line.number("min", 1), (int) line.number("max", 1)));
    Peer to =
        new Peer(
            new Region(line.option("peer", "us-east")), new Origin((int) line.number("to", 2)));
    return new Hello(from, to, 7);
  }

  private static Outcome<Inbox.Applied> progress(Line line) {
    return line.options().containsKey("refused")
        ? Outcome.refused(Refusal.of(RefusalCode.valueOf(line.option("refused", "")), "no"))
        : Outcome.done(
            new Inbox.Applied(
                line.number("cursor", 0), new HlcTimestamp(line.number("frontier", 0))));
  }

  private static ChangeBatch.Source source(Line line) {
    Origin origin = new Origin((int) line.number("origin", 1));
    return new ChangeBatch.Source(
        new OriginPartition(origin, (int) line.number("partition", 0)), 1, 2);
  }

  private static ChangeBatch batch(Line line) {
    long from = line.number(1);
    long to = line.number(2);
    StoredKey key = StoredKey.row(1, new Slot(0), Bytes.wrap(new byte[] {0x14}));
    List<Change> changes =
        LongStream.rangeClosed(from + 1, to)
            .mapToObj(sequence -> new Change(sequence, key, Bytes.EMPTY))
            .toList();
    return new ChangeBatch(
        source(line),
        ChangeBatch.Interval.complete(from, to),
        false,
        new HlcTimestamp(line.number("closed", 0)),
        0,
        changes,
        Freeze.NONE);
  }

  private static String show(ReceiverAction effect) {
    return switch (effect) {
      case ReceiverAction.Welcome welcome ->
          "welcome on %s: after %s, credits %s, level %s"
              .formatted(
                  welcome.session(),
                  welcome.applied().cursor(),
                  welcome.credits(),
                  welcome.featureLevel());
      case ReceiverAction.Propose propose -> {
        ChangeBatch.Interval interval = propose.batch().interval();
        yield "propose %s: (%s, %s]".formatted(propose.proposal(), interval.from(), interval.to());
      }
      case ReceiverAction.Ack ack ->
          "ack on %s: %s, frontier %s"
              .formatted(ack.session(), ack.sequence(), ack.frontier().packed());
      case ReceiverAction.Resume resume ->
          "resume on %s: after %s".formatted(resume.session(), resume.sequence());
      case ReceiverAction.Refuse refuse ->
          "refuse: " + refuse.refusal().code() + ": " + refuse.refusal().message();
      case ReceiverAction.DropPending _ -> "abandon";
      default -> throw new AssertionError(effect);
    };
  }
}
