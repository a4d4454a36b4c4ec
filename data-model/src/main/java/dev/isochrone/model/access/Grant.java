package dev.isochrone.model.access;

/**
 * Gives a role to a principal, within limits. Its text form is that of {@link GrantText}.
 *
 * @param role a {@link BuiltInRole} or a role of the cluster
 */
public record Grant(String role, Conditions conditions, Principal holder)
    implements Comparable<Grant> {
  public Grant {
    // Throws unless the role's name is valid.
    Principal unused = Principal.local(role);
    if ((GrantText.format(role, conditions) + " to " + holder).length()
        > GrantText.CHARACTERS_MAX) {
      throw new IllegalArgumentException(
          "a grant has at most " + GrantText.CHARACTERS_MAX + " characters");
    }
  }

  /**
   * Parses a text such as {@code writer on orders where home in eu to shop}.
   *
   * @throws IllegalArgumentException with a message for people
   */
  public static Grant parse(String text) {
    return new GrantText(text).parse();
  }

  @Override
  public int compareTo(Grant other) {
    int byHolder = holder.compareTo(other.holder);
    return byHolder != 0 ? byHolder : toString().compareTo(other.toString());
  }

  /** The text form without the holder, such as {@code reader on default.orders}. */
  public String rights() {
    return GrantText.format(role, conditions);
  }

  @Override
  public String toString() {
    return rights() + " to " + holder;
  }
}
