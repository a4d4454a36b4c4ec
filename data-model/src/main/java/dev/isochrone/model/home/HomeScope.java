package dev.isochrone.model.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.request.KeyForm;

/**
 * Names the rows of a table that a move gives another home. A table's <b>home rule</b> gives each
 * row a home, for example by a column: NL and FR to eu-west. The widest scope is all rows that the
 * rule gives to a region, then come the rows with one value, such as NL, and then one partition
 * key. A narrower scope that has been moved keeps its home when a wider one moves.
 */
public sealed interface HomeScope {
  /** All rows with this value in the column of the table's home rule: a key of one component. */
  record Value(KeyForm value) implements HomeScope {}

  /** All rows with the partition key that this key begins with. */
  record PartitionKey(KeyForm key) implements HomeScope {}

  /** All rows that the table's home rule gives to this region, wherever they are now. */
  record RuleHome(Region region) implements HomeScope {}

  /** A home value, written like a component of a key as text: {@code NL}. */
  static HomeScope value(String text) {
    return new Value(new KeyForm.Text(text));
  }

  static HomeScope value(KeyPart value) {
    return new Value(new KeyForm.Typed(Key.of(value)));
  }

  /** A partition key, or the whole key of one of its rows, as text: {@code NL/42}. */
  static HomeScope key(String text) {
    return new PartitionKey(new KeyForm.Text(text));
  }

  static HomeScope key(Key key) {
    return new PartitionKey(new KeyForm.Typed(key));
  }

  static HomeScope region(Region ruleHome) {
    return new RuleHome(ruleHome);
  }
}
