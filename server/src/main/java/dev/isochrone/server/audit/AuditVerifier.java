package dev.isochrone.server.audit;

import com.google.errorprone.annotations.FormatMethod;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks audit records, and finds changed, missing, moved and inserted ones. Each node writes a
 * <b>chain</b>: numbered records, of which each has the hash of the record before. The records come
 * from any number of <b>sources</b>: exports, copies of a node's files, and running nodes. A
 * <b>cursor</b> is the last record of a chain that an earlier export has noted.
 *
 * <p>Each source is checked by itself while its lines arrive, and {@code finish} compares all
 * sources. The hashes use no secret, so a chain that was rewritten as a whole shows only against
 * another source, such as an earlier export. Not thread-safe.
 */
public final class AuditVerifier {
  private static final int PROBLEMS_MAX = 100;

  /** One chain of one node. */
  private record Chain(String node, String id) {}

  private enum Kind {
    /** Has any chains, may repeat records, and may have passed through other tools. */
    EXPORT,
    /** A node's files, byte for byte. */
    FILES,
    /** A running node's files. */
    NODE
  }

  /** The records of one chain that the sources have, from the first to the last. */
  public record Summary(String node, String chain, long first, long last) {}

  /**
   * The result.
   *
   * @param problems the first hundred
   */
  public record Report(List<Summary> chains, List<String> problems, long problemCount) {}

  private final Map<Chain, ChainEvidence> chains =
      new TreeMap<>(Comparator.comparing(Chain::node).thenComparing(Chain::id));
  private final Map<Chain, Long> cursors = new LinkedHashMap<>();
  private final List<Source> sources = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private long problemCount;

  /** Takes a cursor: the number and hash of the last record that an earlier export noted. */
  public void addCursor(String node, ChainHead head) {
    Chain chain = new Chain(node, head.chain());
    cursors.put(chain, head.sequence());
    if (!evidence(chain).agrees(head.sequence(), head.hash())) {
      report("the cursor has another hash for record %d of %s", head.sequence(), node);
    }
  }

  /** Begins a file that {@code audit export} wrote. */
  public Source export(String name) {
    return add(new Source(name, Kind.EXPORT));
  }

  /** Begins the files of a node, or a copy of them. */
  public Source files(String name) {
    return add(new Source(name, Kind.FILES));
  }

  /**
   * Begins the files of a running node.
   *
   * @param head the last record that the node remembers
   * @param from the record that was asked for first; 0 for all
   */
  public Source node(String node, ChainHead head, long from) {
    Source source = add(new Source("node " + node, Kind.NODE));
    Chain chain = new Chain(node, head.chain());
    source.ends.put(chain, head.sequence());
    source.from = from;
    if (!evidence(chain).agrees(head.sequence(), head.hash())) {
      source.reportRewritten(chain, head.sequence());
    }
    return source;
  }

  private Source add(Source source) {
    sources.add(source);
    return source;
  }

  private ChainEvidence evidence(Chain chain) {
    return chains.computeIfAbsent(chain, _ -> new ChainEvidence());
  }

  @FormatMethod
  private void report(String format, Object... arguments) {
    if (problemCount++ < PROBLEMS_MAX) {
      problems.add(String.format(Locale.ROOT, format, arguments));
    }
  }

  /**
   * Checks beginnings, ends and gaps. Called once, after all sources.
   *
   * @param isPartial whether chains may begin anywhere. Otherwise a chain must begin at record 1,
   *     or where the node has removed all earlier records to stay within its size limit
   */
  public Report finish(boolean isPartial) {
    // For each chain, the last record that is known to have been exported, by an export or a
    // cursor. If there are exports, they must reach each cursor.
    Map<Chain, Long> exported = new HashMap<>();
    List<Source> exports = sources.stream().filter(source -> source.kind == Kind.EXPORT).toList();
    exports.forEach(
        export -> export.lasts.forEach((chain, last) -> exported.merge(chain, last, Math::max)));
    cursors.forEach((chain, last) -> {
      long reached = exported.getOrDefault(chain, 0L);
      if (!exports.isEmpty() && reached < last) {
        report(
            "the exports lack %s of %s, which the cursor says were exported",
            records(reached + 1, last), chain.node());
      }
      exported.merge(chain, last, Math::max);
    });
    sources.stream()
        .filter(source -> source.kind != Kind.EXPORT)
        .forEach(source -> source.checkEnds(exported, isPartial));
    List<Summary> summaries = new ArrayList<>();
    Set<String> nodes = new HashSet<>();
    chains.forEach((chain, evidence) -> {
      if (!nodes.add(chain.node())) {
        report(
            "%s has more than one chain: its audit directory was emptied or replaced",
            chain.node());
      }
      if (!evidence.ranges().isEmpty()) {
        checkRanges(chain, evidence, isPartial);
        summaries.add(
            new Summary(
                chain.node(),
                chain.id(),
                evidence.ranges().firstKey(),
                evidence.ranges().lastEntry().getValue()));
      }
    });
    return new Report(summaries, List.copyOf(problems), problemCount);
  }

  /**
   * Reports the records that no source has, unless a source was already reported for that gap. The
   * evidence has the ranges of the records that any source has, each as its first and last number.
   * Records are missing between two ranges. They are also missing before the first range, unless
   * that begins where a chain may begin, or {@code isPartial} is set.
   */
  private void checkRanges(Chain chain, ChainEvidence evidence, boolean isPartial) {
    long last = 0;
    for (Map.Entry<Long, Long> range : evidence.ranges().entrySet()) {
      long first = range.getKey();
      boolean isReported =
          sources.stream().anyMatch(source -> source.gapsBefore.contains(Map.entry(chain, first)));
      if (!isReported && last > 0) {
        report("no source has %s of %s", records(last + 1, first - 1), chain.node());
      } else if (!isReported && !isPartial && !evidence.canBeginAt(first)) {
        report(
            "no source has %s of %s; add the earlier exports, or use --partial",
            records(1, first - 1), chain.node());
      }
      last = range.getValue();
    }
  }

  private static String records(long first, long last) {
    return first == last ? "record " + first : "records " + first + " to " + last;
  }

  /** The lines of one source, in their order. */
  public final class Source {
    private final String name;
    private final Kind kind;

    /** The sequence number of the first record of each chain in this source. */
    private final Map<Chain, Long> firsts = new HashMap<>();

    private final Map<Chain, Long> lasts = new LinkedHashMap<>();

    /** The last record that a running node says it has written. */
    private final Map<Chain, Long> ends = new HashMap<>();

    private final Set<Chain> rewritten = new HashSet<>();

    /** The gaps that were reported for this source, each by the record that follows it. */
    private final Set<Map.Entry<Chain, Long>> gapsBefore = new HashSet<>();

    private final Set<String> causes = new HashSet<>();

    /** The file or source that the reports name. */
    private String place;

    private long line;

    /** For a running node, the record that was asked for first; 0 for all. */
    private long from;

    private boolean isComplete = true;

    private Source(String name, Kind kind) {
      this.name = name;
      this.kind = kind;
      this.place = name;
    }

    /** Says that the next lines are from this file. */
    public void beginFile(String file) {
      place = file;
      line = 0;
    }

    /** Says that the source could not be read to its end. */
    public void abandon() {
      isComplete = false;
    }

    /** Takes the last line of a file, if it has no line feed. */
    public void acceptUnterminated(String text) {
      if (kind == Kind.EXPORT) {
        accept(text);
      } else {
        report(
            "%s ends within a line. After a crash, the node's next start removes that line", place);
      }
    }

    /**
     * Checks a line, and returns its record if the hash matches.
     *
     * @param raw the line's bytes, each as one character
     */
    public Optional<AuditRecord> accept(String raw) {
      line++;
      // Files that were joined can have a byte order mark in any line.
      String text = (raw.startsWith("\u00ef\u00bb\u00bf") ? raw.substring(3) : raw).strip();
      if (kind != Kind.EXPORT && (text.isEmpty() || !text.equals(raw))) {
        reportCause(
            "has an empty line, a carriage return, a byte order mark or spaces, which a node does not write; copy its files unchanged");
      }
      if (text.isEmpty()) {
        return Optional.empty();
      }
      // A tool may have replaced escapes by UTF-8.
      Optional<AuditRecord> parsed =
          AuditRecord.parse(
              new String(text.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
      if (parsed.isEmpty()) {
        report("%s, line %d is not an audit record%s", place, line, guessCause(text));
      } else if (!parsed.get().matchesHash()) {
        report("%s, line %d was changed: it does not match its hash", place, line);
      } else {
        if (!parsed.get().line().equals(text)) {
          reportCause(
              "has other spaces, escapes, fields or another order of fields than the node wrote; ship lines unchanged");
        }
        follow(parsed.get());
        return parsed;
      }
      return Optional.empty();
    }

    private static String guessCause(String text) {
      if (text.startsWith("\u001f\u008b")) {
        return ": the file is compressed; unpack it first";
      } else if (text.contains("}\r{")) {
        return ": lines end with carriage returns only; convert them to line feeds";
      } else if (text.equals("{") || text.startsWith("[")) {
        return ": each record must be one JSON object in one line";
      }
      return text.contains("\\\"seq\\\"")
          ? ": a shipper wrapped it; extract the original lines"
          : "";
    }

    /**
     * Reports a way in which a tool has changed the lines, once for each source. A tool changes all
     * lines alike, so the first such line is enough.
     */
    private void reportCause(String cause) {
      if (causes.add(cause)) {
        report("%s, line %d %s", place, line, cause);
      }
    }

    /**
     * Checks that a record follows the source's previous one, and that its hashes agree with all
     * sources so far. An export may repeat a record: one that is not before the export's first
     * record, and that has been seen already.
     *
     * <p>A record has its own hash, and that of the record before. {@code agrees} notes a hash for
     * a number, and returns false if another hash was noted for that number earlier.
     */
    private void follow(AuditRecord record) {
      Chain chain = new Chain(record.node(), record.chain());
      ChainEvidence evidence = evidence(chain);
      long sequence = record.sequence();
      long first = firsts.computeIfAbsent(chain, _ -> sequence);
      long last = lasts.getOrDefault(chain, sequence - 1);
      if (sequence > last + 1) {
        reportGap(chain, last + 1, sequence, "before line " + line);
      } else if (sequence <= last
          && !(kind == Kind.EXPORT && sequence >= first && evidence.has(sequence))) {
        report(
            "%s, line %d: record %d of %s is out of order or inserted",
            place, line, sequence, chain.node());
      }
      if (!evidence.agrees(sequence - 1, record.previous())) {
        reportRewritten(chain, sequence - 1);
      }
      if (!evidence.agrees(sequence, record.hash())) {
        reportRewritten(chain, sequence);
      }
      lasts.merge(chain, sequence, Math::max);
      evidence.add(record);
    }

    private void reportGap(Chain chain, long first, long next, String where) {
      gapsBefore.add(Map.entry(chain, next));
      report("%s lacks %s of %s %s", place, records(first, next - 1), chain.node(), where);
    }

    private void reportRewritten(Chain chain, long sequence) {
      if (rewritten.add(chain)) {
        report(
            "%s: record %d of %s has two different hashes, so it or an earlier one was rewritten",
            place, sequence, chain.node());
      }
    }

    /**
     * Checks where a node's files begin and end. They must be complete by themselves, and reach as
     * far as any export.
     *
     * <p>If a running node was asked from a record on, that record was the last one exported. So
     * the node may begin with the next one, but no later. Otherwise the files must begin at record
     * 1, or where the size limit has removed all earlier records. {@code isPartial} waives that for
     * copies of files, but not for a running node.
     *
     * @param exported for each chain, the last record that an export or a cursor has
     */
    private void checkEnds(Map<Chain, Long> exported, boolean isPartial) {
      if (!isComplete) {
        return;
      }
      place = name;
      if (kind == Kind.FILES && lasts.isEmpty()) {
        report("%s has no records, but a node's log has one from its start", name);
      }
      firsts.forEach((chain, first) -> {
        if (from > 0 && first > from + 1) {
          reportGap(
              chain,
              from + 1,
              first,
              "and they were never exported; export more often, or raise security.audit.size-max");
        } else if (from == 0
            && !(isPartial && kind == Kind.FILES)
            && !evidence(chain).canBeginAt(first)) {
          gapsBefore.add(Map.entry(chain, first));
          report(
              "%s begins with record %d, but the size limit did not remove all earlier ones",
              name, first);
        }
      });
      // `ends` has the last record that a running node says it has written; for other chains and
      // for copies it is 0. A running node's files must not go beyond it. Any files must reach both
      // it and the last exported record.
      lasts.keySet().forEach(chain -> ends.putIfAbsent(chain, 0L));
      ends.forEach((chain, end) -> {
        long last = lasts.getOrDefault(chain, 0L);
        long known = Math.max(end, exported.getOrDefault(chain, 0L));
        if (kind == Kind.NODE && last > end) {
          report(
              "%s has %s of %s in its files, which it did not write",
              name, records(end + 1, last), chain.node());
        } else if (last < known) {
          report(
              "%s lacks %s of %s: its end was cut off, or it is an older copy",
              name, records(last + 1, known), chain.node());
        }
      });
    }
  }
}
