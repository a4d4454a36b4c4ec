/**
 * Scans. {@code ScanRouter} chooses the replica that serves a scan, {@code ScanManager} runs the
 * open scans of a node on a few threads, and {@code Scan} reads pages from a {@code RowCursor}. A
 * scan in the order of the primary key is divided into {@code ScanParts}, whose pages {@code
 * KeyMerge} merges.
 */
@NullMarked
package dev.isochrone.zone.scan;

import org.jspecify.annotations.NullMarked;
