package dev.isochrone.sql.type;

import java.util.List;

final class Modifiers {
  static String display(Type type, String name) {
    return name;
  }

  static int encode(Type type, List<Integer> modifiers) {
    return -1;
  }
}
