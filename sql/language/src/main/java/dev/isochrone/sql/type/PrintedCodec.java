package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Utf8;

/** A codec whose values are their printed texts, which are ASCII and sort like the values. */
interface PrintedCodec extends Codec.Keyed<String> {
  @Override
  default String format(String value, Environment environment) {
    return value;
  }

  @Override
  default int compare(String left, String right) {
    return left.compareTo(right);
  }

  @Override
  default Bytes sortKey(String value) {
    return Bytes.wrap(Utf8.encode(value));
  }
}
