package dev.isochrone.importer.format;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The formats of files with rows. */
public enum Format {
  /** Tab-separated fields with the escapes of PostgreSQL's {@code COPY}. */
  TSV("tsv"),
  /** Comma-separated fields as in RFC 4180. */
  CSV("csv"),
  /** One JSON object on each line. */
  JSON_LINES("jsonl");

  private static final String COMPRESSED = ".gz";

  private final String label;

  Format(String label) {
    this.label = label;
  }

  /** Returns the name in options and as a file name extension. */
  public String label() {
    return label;
  }

  /** Returns the names of all formats. */
  public static List<String> labels() {
    return Arrays.stream(values()).map(Format::label).toList();
  }

  /** Returns the format with this name. */
  public static Optional<Format> find(String word) {
    return Arrays.stream(values()).filter(format -> format.label.equals(word)).findAny();
  }

  /** Returns the format for the extension of a file name, ignoring {@code .gz}. */
  public static Optional<Format> ofFileName(String fileName) {
    String name = fileName.toLowerCase(Locale.ROOT);
    String plain =
        isCompressed(name) ? name.substring(0, name.length() - COMPRESSED.length()) : name;
    return Arrays.stream(values()).filter(format -> plain.endsWith("." + format.label)).findAny();
  }

  /** Tells JSON from separated fields by the first line, after a byte order mark. */
  public static Format detect(ByteLines lines) throws IOException {
    boolean isJson = lines.start().matches("(?s)[^!-~]*+(\\[\\s*+|\\[?\\s*+\\{.*)");
    Format format = isJson ? JSON_LINES : CSV;
    lines.detections().add("format", format.label);
    return format;
  }

  /** Returns whether the file name ends with {@code .gz}. */
  public static boolean isCompressed(String fileName) {
    return fileName.toLowerCase(Locale.ROOT).endsWith(COMPRESSED);
  }
}
