package dev.isochrone.server.config;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.fasterxml.jackson.dataformat.yaml.util.StringQuotingChecker;
import dev.isochrone.model.document.ControlCharacters;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.FailoverMode;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.wire.file.FileReplacement;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes records as YAML files. Keys are in kebab case. Unknown and duplicate keys are
 * errors that name the line. Durations, sizes and percentages are written like {@code 10s}, {@code
 * 64MiB} and {@code 85%}.
 */
public final class YamlFile {
  private static final YAMLMapper YAML = mapper();

  /** Records that are written as a single value. */
  private static final Set<Class<?>> SCALARS =
      Set.of(ByteSize.class, Percentage.class, Address.class);

  private YamlFile() {}

  /**
   * Reads a file.
   *
   * @param type a record. An {@link IllegalArgumentException} of its constructor becomes a {@link
   *     ConfigException} with the same message
   */
  public static <T> T read(Path file, Class<T> type) throws ConfigException {
    return read(file, type, EnvironmentOverrides.NONE);
  }

  /**
   * Reads a file, with overrides by environment variables; see {@link ConfigKey#variable}.
   *
   * @param type a record, as in {@link #read(Path, Class)}
   */
  public static <T> T read(Path file, Class<T> type, EnvironmentOverrides environment)
      throws ConfigException {
    return type.cast(read(file, YAML.constructType(type), environment.of(type)));
  }

  /**
   * Parses a text that is not a file of its own.
   *
   * @param named file name for error messages
   * @param type a record, as in {@link #read(Path, Class)}
   */
  public static <T> T parse(String text, Path named, Class<T> type) throws ConfigException {
    return type.cast(parse(text, named, YAML.constructType(type), Collections.emptySortedMap()));
  }

  /**
   * Reads a file that contains several records by name, in the order of the file.
   *
   * @param type a record, as in {@link #read(Path, Class)}
   */
  public static <T> Map<String, T> readEach(Path file, Class<T> type) throws ConfigException {
    Map<String, T> records = new LinkedHashMap<>();
    JavaType map = YAML.getTypeFactory().constructMapType(LinkedHashMap.class, String.class, type);
    for (Map.Entry<?, ?> entry :
        ((Map<?, ?>) read(file, map, Collections.emptySortedMap())).entrySet()) {
      if (entry.getValue() == null) {
        throw ConfigException.in(file, "'" + entry.getKey() + "' has no value");
      }
      records.put(String.valueOf(entry.getKey()), type.cast(entry.getValue()));
    }
    return records;
  }

  private static Object read(Path file, JavaType type, SortedMap<ConfigKey, String> overrides)
      throws ConfigException {
    try {
      return parse(Files.readString(file, StandardCharsets.UTF_8), file, type, overrides);
    } catch (ConfigException e) {
      throw e;
    } catch (NoSuchFileException e) {
      throw ConfigException.in(file, "the file does not exist");
    } catch (CharacterCodingException e) {
      throw ConfigException.in(file, "the file is not UTF-8; save it as UTF-8");
    } catch (IOException exception) {
      throw ConfigException.in(file, "can't read the file: " + exception.getMessage());
    }
  }

  private static Object parse(
      String text, Path file, JavaType type, SortedMap<ConfigKey, String> overrides)
      throws ConfigException {
    ConfigTree tree = new ConfigTree(file);
    try {
      try (JsonParser parser = YAML.createParser(text)) {
        tree.read(parser, type);
      }
      tree.put(overrides);
      JsonNode value =
          tree.root()
              .filter(node -> !node.isNull())
              .orElseThrow(() -> ConfigException.in(file, "the file is empty"));
      return YAML.readerFor(type).readValue(value);
    } catch (JsonMappingException e) {
      throw tree.toException(e, reason(e));
    } catch (JsonProcessingException exception) {
      throw ConfigException.at(file, line(exception), withoutQuotedLines(exception));
    } catch (ConfigException failure) {
      throw failure;
    } catch (IOException cause) {
      throw new UncheckedIOException(cause); // Can't happen: all data is in memory.
    }
  }

  /** Writes a record so that {@link #read} returns an equal one. */
  public static void write(Path file, Object value) throws IOException {
    FileReplacement.write(file, text(value).getBytes(StandardCharsets.UTF_8));
  }

  /** The text that {@link #write} would write. */
  public static String text(Object value) {
    try {
      return ControlCharacters.escapeKeepingLayout(YAML.writeValueAsString(value));
    } catch (JsonProcessingException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * Returns the value, or throws if the key is missing. For constructors of configuration records.
   */
  public static <T> T required(@Nullable T value, String key) {
    if (value == null) {
      throw new IllegalArgumentException("the key '" + key + "' is missing");
    }
    return value;
  }

  /**
   * The parser's message without the indented lines in which it quotes the file, because those may
   * show a misplaced secret.
   */
  private static String withoutQuotedLines(JsonProcessingException failure) {
    return String.valueOf(failure.getOriginalMessage())
        .lines()
        .filter(line -> !line.isBlank() && !line.startsWith("    "))
        .map(line -> line.replaceFirst("^ in 'reader', (.*):$", "($1)"))
        .collect(Collectors.joining(" "));
  }

  private static int line(JsonProcessingException failure) {
    JsonLocation location = failure.getLocation();
    return location == null ? 1 : location.getLineNr();
  }

  private static String reason(JsonMappingException exception) {
    return exception.getCause() instanceof IllegalArgumentException failure
            && failure.getMessage() != null
        ? failure.getMessage()
        : exception.getOriginalMessage();
  }

  /** Whether a record of this type is written as a single value. */
  static boolean isScalar(Class<?> type) {
    return SCALARS.contains(type);
  }

  private static Boolean parseBoolean(String text) {
    return switch (text) {
      case "true" -> Boolean.TRUE;
      case "false" -> Boolean.FALSE;
      default -> throw new IllegalArgumentException("'" + text + "' is not one of true, false");
    };
  }

  private static Integer parseInteger(String text) {
    try {
      return Integer.valueOf(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("'" + text + "' is not a whole number", e);
    }
  }

  private static YAMLMapper mapper() {
    SimpleModule module = new SimpleModule();
    module.addDeserializer(
        Boolean.class, new ScalarDeserializer<>(Boolean.class, YamlFile::parseBoolean));
    module.addDeserializer(
        Integer.class, new ScalarDeserializer<>(Integer.class, YamlFile::parseInteger));
    registerScalar(module, Duration.class, DurationText::parse, DurationText::of);
    registerScalar(module, ByteSize.class, ByteSize::parse, ByteSize::toString);
    registerScalar(module, Percentage.class, Percentage::parse, Percentage::toString);
    registerScalar(module, Address.class, Address::parse, Address::toString);
    registerEnum(module, KeyType.class);
    registerEnum(module, ValueType.class);
    registerEnum(module, TableLocality.class);
    registerEnum(module, Partitioning.class);
    registerEnum(module, ConflictPolicy.class);
    registerEnum(module, MergeType.class);
    registerEnum(module, Consistency.class);
    registerEnum(module, FollowUsers.Mode.class);
    registerEnum(module, FollowUsers.Unit.class);
    registerEnum(module, FailoverMode.class);
    return YAMLMapper.builder(YAMLFactory.builder().stringQuotingChecker(new KeyQuoting()).build())
        .addModule(module)
        .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
        .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
        .defaultPropertyInclusion(
            JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
        .build();
  }

  /**
   * Also quotes keys with control characters, because escapes are valid only in double quotes. All
   * other strings have quotes anyway.
   */
  private static final class KeyQuoting extends StringQuotingChecker.Default {
    private static final long serialVersionUID = 1;

    @Override
    public boolean needToQuoteName(String name) {
      return super.needToQuoteName(name) || name.chars().anyMatch(ControlCharacters::isControl);
    }
  }

  /** Writes enum constants in lower case with hyphens, like all other words in the files. */
  private static <E extends Enum<E>> void registerEnum(SimpleModule module, Class<E> type) {
    registerScalar(module, type, text -> parseEnum(type, text), YamlFile::nameOf);
  }

  static <E extends Enum<E>> E parseEnum(Class<E> type, String text) {
    List<String> names = Arrays.stream(type.getEnumConstants()).map(YamlFile::nameOf).toList();
    if (!names.contains(text)) {
      throw new IllegalArgumentException(
          "'" + text + "' is not one of " + String.join(", ", names));
    }
    return type.getEnumConstants()[names.indexOf(text)];
  }

  private static String nameOf(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static <T> void registerScalar(
      SimpleModule module, Class<T> type, Function<String, T> read, Function<T, String> written) {
    module.addDeserializer(type, new ScalarDeserializer<>(type, read));
    module.addSerializer(type, new ScalarSerializer<>(type, written));
  }

  /** Parses a scalar. The message of a parse error is reported with its line. */
  private static final class ScalarDeserializer<T> extends StdDeserializer<T> {
    private static final long serialVersionUID = 1L;
    private final transient Function<String, T> read;

    ScalarDeserializer(Class<T> type, Function<String, T> read) {
      super(type);
      this.read = read;
    }

    @Override
    public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      try {
        return read.apply(parser.getText());
      } catch (IllegalArgumentException | ArithmeticException e) {
        throw JsonMappingException.from(parser, e.getMessage());
      }
    }
  }

  /** Writes a scalar as text. */
  private static final class ScalarSerializer<T> extends StdSerializer<T> {
    private static final long serialVersionUID = 1L;
    private final transient Function<T, String> written;

    ScalarSerializer(Class<T> type, Function<T, String> written) {
      super(type);
      this.written = written;
    }

    @Override
    public void serialize(T value, JsonGenerator out, SerializerProvider serializers)
        throws IOException {
      out.writeString(written.apply(value));
    }
  }
}
