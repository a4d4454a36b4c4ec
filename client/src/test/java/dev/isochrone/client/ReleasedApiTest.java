package dev.isochrone.client;

import static com.google.common.io.MoreFiles.getNameWithoutExtension;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.document.Value;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodType;
import java.lang.invoke.TypeDescriptor;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Guards the promise that a program compiled against a released client keeps working.
 *
 * <p>{@code released-api.txt} contains the public classes of the client and all classes that their
 * signatures use, as {@link #describe} returns them. A release adds lines; no line is ever removed.
 * To rename a member, keep the old name as a deprecated member that calls the new one.
 *
 * <p>The test writes the file for a release of this build to {@code target}.
 */
class ReleasedApiTest {
  private static final String FILE = "released-api.txt";
  private static final String INDENT = "  ";
  private static final String PACKAGE = "dev.isochrone.client.";
  private static final Pattern OUR_NAME = Pattern.compile("dev\\.isochrone\\.[\\w.$]*\\w");
  private static final Comparator<String> HEADER_FIRST =
      Comparator.comparing((String line) -> line.startsWith(INDENT)).thenComparing(line -> line);

  @Test
  void releasedClassesAndMembers_stillExist() throws Exception {
    List<String> released = releasedApi();
    List<String> missing = new ArrayList<>();
    String header = "";
    Set<String> current = Set.of();
    for (String line : released) {
      if (!line.startsWith(INDENT)) {
        header = line;
        current = withInherited(nameIn(line));
      }
      if (!current.contains(line)) {
        missing.add(line.equals(header) ? line : header + line);
      }
    }

    assertThat(released).hasSizeGreaterThan(1_000);
    assertThat(missing).isEmpty();
  }

  @Test
  void nextRelease_listsAllReleasedLinesAndTheClassesOfSignatures() throws Exception {
    SortedMap<String, Set<String>> classes = new TreeMap<>();
    try (Stream<Path> files = Files.list(Path.of("src/main/java/dev/isochrone/client"))) {
      files.forEach(file -> addReachable(PACKAGE + getNameWithoutExtension(file), classes));
    }
    assertThat(classes).containsKeys(Table.class.getName(), Value.Text.class.getName());
    Set<String> lines = new TreeSet<>();
    for (String line : releasedApi()) {
      if (!line.startsWith(INDENT)) {
        lines = classes.computeIfAbsent(nameIn(line), name -> new TreeSet<>(HEADER_FIRST));
      }
      lines.add(line);
    }

    List<String> next = classes.values().stream().flatMap(Set::stream).toList();

    assertThat(new HashSet<>(next).containsAll(releasedApi())).isTrue();
    Files.write(Path.of("target", FILE), next);
  }

  /** Describes a public class, its nested classes, and all of our classes in their signatures. */
  private static void addReachable(String name, Map<String, Set<String>> classes) {
    Class<?> type = publicClass(name).orElse(null);
    if (type == null || classes.containsKey(name)) {
      return;
    }
    classes.computeIfAbsent(name, key -> new TreeSet<>(HEADER_FIRST)).addAll(describe(type));
    Stream.of(
            Stream.of(type.getClasses()).map(Class::getName),
            Stream.of(type.getGenericInterfaces()).map(Type::getTypeName),
            Stream.of(String.valueOf(type.getGenericSuperclass())),
            Stream.of(type.getConstructors()).map(Constructor::toGenericString),
            Stream.of(type.getMethods()).map(Method::toGenericString),
            Stream.of(type.getFields()).map(Field::toGenericString))
        .flatMap(signatures -> signatures)
        .flatMap(signature -> OUR_NAME.matcher(signature).results())
        .forEach(match -> addReachable(match.group(), classes));
  }

  private static String nameIn(String header) {
    return header.substring(header.indexOf(' ') + 1);
  }

  private static Optional<Class<?>> publicClass(String name) {
    try {
      return Optional.<Class<?>>of(Class.forName(name))
          .filter(type -> Modifier.isPublic(type.getModifiers()));
    } catch (ClassNotFoundException e) {
      return Optional.empty();
    }
  }

  private static List<String> releasedApi() throws IOException {
    try (InputStream file =
        Objects.requireNonNull(ReleasedApiTest.class.getResourceAsStream(FILE), FILE)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  /** Describes a class with its inherited members; empty if there is no such public class. */
  private static Set<String> withInherited(String name) {
    Set<String> lines = new TreeSet<>();
    publicClass(name).ifPresent(type -> addWithInherited(type, lines));
    return lines;
  }

  private static void addWithInherited(Class<?> type, Set<String> lines) {
    lines.addAll(describe(type));
    if (type.getSuperclass() != null) {
      addWithInherited(type.getSuperclass(), lines);
    }
    for (Class<?> parent : type.getInterfaces()) {
      addWithInherited(parent, lines);
    }
  }

  /**
   * Returns a line with the kind and name of a class, and an indented line for each public or
   * protected member that it declares: {@code static} if it is, its name and its erased descriptor.
   */
  static List<String> describe(Class<?> type) {
    Set<String> members = new TreeSet<>();
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      MethodType signature = MethodType.methodType(void.class, constructor.getParameterTypes());
      add(constructor, "new", signature, members);
    }
    for (Method method : type.getDeclaredMethods()) {
      MethodType signature =
          MethodType.methodType(method.getReturnType(), method.getParameterTypes());
      add(method, method.getName(), signature, members);
    }
    for (Field field : type.getDeclaredFields()) {
      add(field, field.getName() + " ", field.getType(), members);
    }
    List<String> lines = new ArrayList<>();
    lines.add((type.isInterface() ? "interface " : "class ") + type.getName());
    lines.addAll(members);
    return lines;
  }

  private static void add(
      Member member, String name, TypeDescriptor descriptor, Set<String> members) {
    boolean isVisible = (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
    if (isVisible && !member.isSynthetic()) {
      String modifier = Modifier.isStatic(member.getModifiers()) ? "static " : "";
      members.add(INDENT + modifier + name + descriptor.descriptorString());
    }
  }
}
