package dev.isochrone.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.KebabCaseStrategy;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.cli.Main;
import dev.isochrone.region.config.ControllerFile;
import dev.isochrone.region.config.FoundingFile;
import dev.isochrone.server.config.ByteSize;
import dev.isochrone.server.config.ConfigKey;
import dev.isochrone.server.config.DurationText;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.server.config.Percentage;
import dev.isochrone.server.config.YamlFile;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Compares docs/reference/configuration.md with the records of the configuration files. The page
 * must list each key with its default, and the environment variable that the page's rule gives must
 * have the same effect as the key.
 */
@Tag("ci")
class ConfigurationPageTest {
  private static final Map<Class<?>, String> SECTIONS =
      Map.of(NodeFile.class, "Node", ControllerFile.class, "Controller");

  /** Another valid value for keys that don't accept any text. */
  private static final Map<String, String> CHOICES =
      Map.of("log.format", "json", "log.level", "debug", "security.audit.level", "all");

  private static final Pattern OF_ENVIRONMENT = Pattern.compile("\\$\\{env:([A-Z_]+)");

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(classes = {NodeFile.class, ControllerFile.class})
  void page_listsAllServerKeys_andItsRuleGivesTheirVariables(Class<?> file) throws IOException {
    assertThat(page().rows(section(file)))
        .map(row -> ConfigurationPage.code(row.get(0)))
        .map(key -> key + " ISOCHRONE_" + key.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"))
        .containsExactlyElementsOf(
            ConfigKey.of(file).stream().map(key -> key.name() + " " + key.variable()).toList());
    assertThat(ConfigKey.of(file)).extracting(ConfigKey::variable).doesNotHaveDuplicates();
  }

  @Test
  void page_listsAllKeysOfTheFoundingFile() throws IOException {
    List<String> keys = new ArrayList<>();
    collect(FoundingFile.class, "", keys);

    assertThat(page().rows("Founding"))
        .extracting(row -> ConfigurationPage.code(row.get(0)))
        .containsExactlyElementsOf(keys);
  }

  @Test
  void page_listsAllVariablesOfCommands() throws IOException {
    TreeSet<String> variables = new TreeSet<>();
    collect(new Main().commands(), variables);

    assertThat(page().rows("Client"))
        .extracting(
            row -> ConfigurationPage.code(row.get(0)) + " " + ConfigurationPage.code(row.get(1)))
        .containsExactlyInAnyOrderElementsOf(variables);
  }

  /** Tests several files, because some keys exclude each other. */
  @ParameterizedTest
  @ValueSource(classes = {NodeFile.class, ControllerFile.class})
  void variable_ofAnyServerKey_overridesTheFile(Class<?> type) throws IOException {
    TreeSet<String> testedKeys = new TreeSet<>();
    for (SortedMap<String, String> values : completeFiles(type)) {
      Object read = read(type, values, EnvironmentOverrides.NONE);
      for (ConfigKey key : ConfigKey.of(type)) {
        String value = values.get(key.name());
        if (value == null) {
          continue;
        }
        SortedMap<String, String> without = new TreeMap<>(values);
        without.remove(key.name());
        assertThat(read(type, without, variable(key, value))).as(key.variable()).isEqualTo(read);

        SortedMap<String, String> changed = new TreeMap<>(values);
        changed.put(key.name(), other(key, value));
        assertThat(read(type, values, variable(key, other(key, value))))
            .as(key.variable())
            .isEqualTo(read(type, changed, EnvironmentOverrides.NONE))
            .isNotEqualTo(read);
        testedKeys.add(key.name());
      }
    }

    assertThat(testedKeys)
        .containsExactlyInAnyOrderElementsOf(
            ConfigKey.of(type).stream().map(ConfigKey::name).toList());
  }

  @Test
  void documentedDefault_ofAnyNodeKey_equalsActualDefault() throws IOException {
    SortedMap<String, String> required =
        new TreeMap<>(
            Map.of(
                "node",
                "a",
                "region",
                "eu",
                "data-dir",
                "data",
                "join.controllers",
                "127.0.0.1:1",
                "join.zone",
                "z",
                "http.listen",
                "127.0.0.1:7403",
                "sql.listen",
                "127.0.0.1:7404"));
    NodeFile.Settings defaults = settings(required);

    defaults(NodeFile.class)
        .forEach((key, value) -> {
          SortedMap<String, String> values = new TreeMap<>(required);
          values.put(key.name(), value);
          assertThat(settings(values)).as(key.name()).isEqualTo(defaults);
          values.put(key.name(), other(key, value));
          assertThat(settings(values)).as(key.name()).isNotEqualTo(defaults);
        });
  }

  private NodeFile.Settings settings(SortedMap<String, String> values) {
    try {
      return NodeFile.read(write(NodeFile.class, values), EnvironmentOverrides.NONE);
    } catch (IOException e) {
      return fail(e);
    }
  }

  private Object read(
      Class<?> type, SortedMap<String, String> values, EnvironmentOverrides environment)
      throws IOException {
    return YamlFile.read(write(type, values), type, environment);
  }

  private Path write(Class<?> type, SortedMap<String, String> values) throws IOException {
    ObjectNode tree = JsonNodeFactory.instance.objectNode();
    for (ConfigKey key : ConfigKey.of(type)) {
      String value = values.get(key.name());
      if (value != null) {
        ObjectNode within = tree;
        for (String step : key.path().subList(0, key.path().size() - 1)) {
          within = within.withObject("/" + step);
        }
        String last = key.path().get(key.path().size() - 1);
        if (key.isList()) {
          Arrays.stream(value.split(",", -1)).forEach(within.putArray(last)::add);
        } else {
          within.put(last, value);
        }
      }
    }
    Path file = dir.resolve("server.yaml");
    Files.writeString(file, YamlFile.text(tree));
    return file;
  }

  /** Files that together contain all keys. */
  private static List<SortedMap<String, String>> completeFiles(Class<?> type) throws IOException {
    SortedMap<String, String> all = new TreeMap<>();
    Map<ConfigKey, String> defaults = defaults(type);
    for (ConfigKey key : ConfigKey.of(type)) {
      String defaultValue = defaults.get(key);
      all.put(key.name(), defaultValue == null ? sample(key) : defaultValue);
    }
    if (type == ControllerFile.class) {
      return List.of(all);
    }
    SortedMap<String, String> fixed = new TreeMap<>(all);
    fixed.keySet().removeIf(key -> key.startsWith("join.") || key.startsWith("advertise."));
    SortedMap<String, String> joining = new TreeMap<>(all);
    joining.remove("cluster");
    return List.of(fixed, joining);
  }

  /** The keys for which the page shows a default value. */
  private static Map<ConfigKey, String> defaults(Class<?> type) throws IOException {
    Map<String, String> documented =
        page().rows(section(type)).stream()
            .collect(
                Collectors.toMap(
                    row -> ConfigurationPage.code(row.get(0)),
                    row -> ConfigurationPage.code(row.get(1))));
    return ConfigKey.of(type).stream()
        .filter(key -> !documented.getOrDefault(key.name(), "").isEmpty())
        .collect(Collectors.toMap(key -> key, key -> documented.getOrDefault(key.name(), "")));
  }

  private static String sample(ConfigKey key) {
    Class<?> type = key.type().getRawClass();
    if (type == Address.class || key.isList()) {
      return "127.0.0.1:7000";
    } else if (type == String.class) {
      return "x";
    } else if (type == ByteSize.class) {
      return "5GiB";
    } else if (type == Duration.class) {
      return "5h";
    }
    return fail("add a default for " + key.name() + " to the page, or a sample value here");
  }

  /** Another valid value for the key. */
  private static String other(ConfigKey key, String value) {
    Class<?> type = key.type().getRawClass();
    if (key.isList()) {
      return value + ",127.0.0.2:7001";
    } else if (type == Address.class) {
      Address at = Address.parse(value);
      return new Address(at.host(), at.port() + 1).toString();
    } else if (type == ByteSize.class) {
      return new ByteSize(ByteSize.parse(value).bytes() + 1).toString();
    } else if (type == Percentage.class) {
      return new Percentage(Percentage.parse(value).permille() + 1).toString();
    } else if (type == Duration.class) {
      return DurationText.of(DurationText.parse(value).plusMillis(1));
    } else if (type == Integer.class) {
      return String.valueOf(Integer.parseInt(value) + 1);
    } else if (type == Boolean.class) {
      return String.valueOf(!Boolean.parseBoolean(value));
    } else if (type == String.class) {
      return CHOICES.getOrDefault(key.name(), value + "2");
    }
    return fail("unsupported type of " + key.name());
  }

  private static EnvironmentOverrides variable(ConfigKey key, String value) {
    return EnvironmentOverrides.of(Map.of(key.variable(), value));
  }

  private static String section(Class<?> type) {
    return String.valueOf(SECTIONS.get(type));
  }

  private static ConfigurationPage page() throws IOException {
    Path page = Repository.ofThisBuild().root().resolve("docs/reference/configuration.md");
    return new ConfigurationPage(Files.readString(page));
  }

  /** Collects the keys of a record. In keys below a map, {@code NAME} stands for the map's key. */
  private static void collect(Class<?> record, String above, List<String> keys) {
    for (RecordComponent component : record.getRecordComponents()) {
      String key = above + KebabCaseStrategy.INSTANCE.translate(component.getName());
      Type type = component.getGenericType();
      if (type instanceof ParameterizedType map) {
        Type of = map.getActualTypeArguments()[map.getActualTypeArguments().length - 1];
        collect((Class<?>) of, key + ".NAME.", keys);
      } else if (((Class<?>) type).isRecord() && type != Address.class) {
        collect((Class<?>) type, key + ".", keys);
      } else {
        keys.add(key);
      }
    }
  }

  /**
   * Collects the environment variables of a command's options, including subcommands, each with the
   * option's name.
   */
  private static void collect(CommandLine command, Set<String> variables) {
    for (CommandLine.Model.OptionSpec option : command.getCommandSpec().options()) {
      // The annotation, because the option's own default already contains the variable's value.
      if (option.userObject() instanceof Field field) {
        OF_ENVIRONMENT
            .matcher(field.getAnnotation(CommandLine.Option.class).defaultValue())
            .results()
            .forEach(match -> variables.add(match.group(1) + " " + longest(option.names())));
      }
    }
    command.getSubcommands().values().forEach(below -> collect(below, variables));
  }

  private static String longest(String... names) {
    return Arrays.stream(names).max(Comparator.comparingInt(String::length)).orElseThrow();
  }
}
