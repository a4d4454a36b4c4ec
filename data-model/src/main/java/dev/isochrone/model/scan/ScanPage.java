package dev.isochrone.model.scan;

import dev.isochrone.model.bytes.Bytes;
import java.util.List;

/**
 * A page of a scan, in the order that its request asks for.
 *
 * @param <R> {@link EncodedRow} on the server, {@link ScannedRow} in the client
 * @param resume the encoded {@link ResumeToken} from which the scan continues after this page;
 *     empty if there are no more rows
 */
public record ScanPage<R>(ScanHeader header, List<R> rows, Bytes resume) {
  public ScanPage {
    rows = List.copyOf(rows);
  }
}
