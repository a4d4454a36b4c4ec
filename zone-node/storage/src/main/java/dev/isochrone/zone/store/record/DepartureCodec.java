package dev.isochrone.zone.store.record;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.placement.Departure;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes departures for logs and stores. */
public final class DepartureCodec {

  private DepartureCodec() {}

  public static ByteWriter write(ByteWriter out, Departure departure) {
    return out.string(departure.region().name())
        .origin(departure.origin())
        .u8(departure.stage().number())
        .hlc(departure.sharedUpTo());
  }

  public static Departure read(ByteReader in) throws FormatException {
    String region = in.string();
    if (!Region.isName(region)) {
      throw FormatException.malformed("a departure with an invalid region");
    }
    Origin origin = in.origin();
    int number = in.u8();
    Departure.Stage stage =
        Departure.Stage.numbered(number)
            .orElseThrow(() ->
                new FormatException(
                    FormatException.Problem.NEWER_FORMAT, "departure of stage " + number));
    return new Departure(new Region(region), origin, stage, in.hlc());
  }

  static Bytes encodeAll(Departures departures) {
    ByteWriter out = new ByteWriter().varint(departures.byOrigin().size());
    departures.byOrigin().values().forEach(departure -> write(out, departure));
    departures.relayed().ifPresent(out::bytes);
    return out.toBytes();
  }

  static Departures readAll(ByteReader in) throws FormatException {
    SortedMap<Origin, Departure> byOrigin = new TreeMap<>();
    for (int left = in.count(1); left > 0; left--) {
      Departure departure = read(in);
      byOrigin.put(departure.origin(), departure);
    }
    Optional<Bytes> relayed = in.remaining() == 0 ? Optional.empty() : Optional.of(in.bytes());
    return new Departures(byOrigin, relayed, /* keepsUndecided= */ false);
  }
}
