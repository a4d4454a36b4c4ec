package dev.isochrone.model.subject;

import dev.isochrone.model.bytes.Bytes;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A named set of rows with a data key of its own.
 *
 * @param id random, so that a restored directory can't give it to another subject
 * @param wrappingKey the URI of the key that protects the data key
 * @param wrappedKey the encrypted data key; empty once the subject is erased
 */
public record Subject(
    long id, String name, List<SubjectScope> scopes, String wrappingKey, Bytes wrappedKey) {
  private static final int SCOPES_MAX = 64;
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9_.-]{0,62}");

  public Subject {
    scopes = List.copyOf(scopes);
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "a subject's name has 1 to 63 characters of a-z, 0-9, '_', '.' and '-', and begins with a letter or digit");
    } else if (scopes.isEmpty() || scopes.size() > SCOPES_MAX) {
      throw new IllegalArgumentException("a subject has 1 to " + SCOPES_MAX + " sets of rows");
    }
    for (int i = 0; i < scopes.size(); i++) {
      if (scopes.subList(0, i).stream().anyMatch(scopes.get(i)::overlaps)) {
        throw new IllegalArgumentException("the subject names some rows twice");
      }
    }
  }

  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  public boolean isErased() {
    return wrappedKey.isEmpty();
  }

  /** The same subject with another encrypted data key. */
  public Subject withWrappedKey(Bytes key) {
    return new Subject(id, name, scopes, wrappingKey, key);
  }

  boolean overlaps(Subject other) {
    return scopes.stream().anyMatch(scope -> other.scopes.stream().anyMatch(scope::overlaps));
  }
}
