package dev.isochrone.server.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One line of the audit log. Each node numbers its records, and links them into a <b>chain</b>:
 * each record contains the hash of the one before, so the last hash vouches for all records. A
 * record has exactly one spelling, as JSON in printable ASCII, and its hash covers that spelling.
 *
 * @param chain the random id of the chain
 * @param sequence the record's number in its chain, from 1
 * @param previous the hash of the record before
 * @param hash SHA-256 of the line without this last member and the closing brace
 */
public record AuditRecord(
    String node,
    String region,
    String chain,
    long sequence,
    AuditEntry entry,
    String previous,
    String hash) {
  /** No record is longer. */
  public static final int LINE_MAX = 64 << 10;

  private static final Pattern NAME = Pattern.compile("[!-~]{1,256}");
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** Loaded on first use: a node that starts for the first time only writes. */
  private static final class Parser {
    static final JsonMapper JSON =
        JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
  }

  /** The record that follows the head. */
  static AuditRecord after(ChainHead head, String node, String region, AuditEntry entry) {
    long sequence = head.sequence() + 1;
    String hash =
        new AuditRecord(node, region, head.chain(), sequence, entry, head.hash(), "").contentHash();
    return new AuditRecord(node, region, head.chain(), sequence, entry, head.hash(), hash);
  }

  /** Reads a record in any spelling of JSON, without checking its hash. */
  public static Optional<AuditRecord> parse(String line) {
    try {
      JsonNode json = Parser.JSON.readTree(line);
      List<String> keys = new ArrayList<>();
      json.path("keys").forEach(key -> keys.add(key.asText()));
      AuditEntry entry =
          new AuditEntry(
              Instant.from(TIME.parse(json.path("time").asText())),
              json.path("principal").asText(),
              json.path("address").asText(),
              json.path("call").asText(),
              json.path("result").asText(),
              json.path("table").asText(),
              keys,
              json.path("detail").asText(),
              json.path("count").asLong());
      return Optional.of(
              new AuditRecord(
                  json.path("node").asText(),
                  json.path("region").asText(),
                  json.path("chain").asText(),
                  json.path("seq").asLong(),
                  entry,
                  json.path("prev").asText(),
                  json.path("hash").asText()))
          .filter(AuditRecord::hasPosition);
    } catch (JsonProcessingException | DateTimeException e) {
      return Optional.empty();
    }
  }

  /** Reads a record that is exactly as a node wrote it. */
  public static Optional<AuditRecord> parseIntact(String line) {
    return parse(line).filter(record -> record.matchesHash() && record.line().equals(line));
  }

  /** Whether the members that place the record in a chain are well-formed. */
  private boolean hasPosition() {
    return sequence > 0
        && NAME.matcher(node).matches()
        && NAME.matcher(chain).matches()
        && HASH.matcher(previous).matches()
        && HASH.matcher(hash).matches();
  }

  /** The head of a chain that ends with this record. */
  public ChainHead head() {
    return new ChainHead(chain, sequence, hash);
  }

  boolean matchesHash() {
    return contentHash().equals(hash);
  }

  /** The line without its end. */
  public String line() {
    return field(content(), "hash", hash).append('}').toString();
  }

  private String contentHash() {
    return Hashing.sha256().hashString(content(), StandardCharsets.US_ASCII).toString();
  }

  private StringBuilder content() {
    StringBuilder out = new StringBuilder(512).append(prefix(sequence));
    quote(out.append("\"time\":"), TIME.format(entry.time()));
    field(out, "node", node);
    field(out, "region", region);
    field(out, "principal", entry.principal());
    field(out, "address", entry.address());
    field(out, "call", entry.call());
    field(out, "result", entry.result());
    field(out, "table", entry.table());
    out.append(",\"keys\":[");
    for (int i = 0; i < entry.keys().size(); i++) {
      quote(out.append(i == 0 ? "" : ","), entry.keys().get(i));
    }
    field(out.append(']'), "detail", entry.detail());
    field(out.append(",\"count\":").append(entry.count()), "chain", chain);
    return field(out, "prev", previous);
  }

  /** How the line of this record begins. */
  static String prefix(long sequence) {
    return "{\"seq\":" + sequence + ",";
  }

  private static StringBuilder field(StringBuilder out, String name, String value) {
    return quote(out.append(",\"").append(name).append("\":"), value);
  }

  /**
   * Appends a text as a JSON string. The hash depends on the choice of escapes, so no library may
   * make that choice.
   */
  private static StringBuilder quote(StringBuilder out, String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c < ' ' || c > '~') {
        out.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        out.append(c);
      }
    }
    return out.append('"');
  }
}
