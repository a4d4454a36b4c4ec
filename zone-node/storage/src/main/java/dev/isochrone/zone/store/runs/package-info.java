/**
 * Keeps rows and conflict records in <b>runs</b>: immutable files of sorted entries. Another
 * engine, Xodus, keeps all other records and the list of runs. A run becomes part of the store when
 * a transaction of Xodus commits a list that names it, together with the log position.
 *
 * <p>The keys are divided into ranges, and each range has a <b>stack</b> of runs. A flush puts a
 * run on each stack that it changes. A read takes the entry of the newest run that has the key. A
 * merge replaces runs of one stack, so it needs little time and space however large the store is.
 *
 * <pre>
 *   keys     a ........ h    h ........ p    p ........ z
 *   newest   [9]                             [10]
 *            [6    ]         [7    ]         [8    ]
 *   oldest   [3         ]    [4         ]    [5         ]
 * </pre>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A run is synced, with its directory, and read back before a list names it. So a crash
 *       leaves only files that no list names, and these are deleted.
 *   <li>A file is deleted only when neither the committed list nor that of a reader names it.
 *   <li>The oldest run of a stack has no deletions.
 *   <li>No byte is used before the checksum of its block is verified.
 *   <li>One thread flushes and merges, in turns. Readers take no lock.
 * </ol>
 *
 * <p>{@code RunEngine} is the place to start.
 */
@NullMarked
package dev.isochrone.zone.store.runs;

import org.jspecify.annotations.NullMarked;
