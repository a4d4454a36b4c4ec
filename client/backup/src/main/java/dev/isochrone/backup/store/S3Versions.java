package dev.isochrone.backup.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Destroys deleted files in a bucket with versions, where a deletion only adds a marker. */
record S3Versions(S3Client client, String bucket) {
  /** The backup saves nothing during a purge, so a large backlog goes in parts. */
  private static final int FILES_MAX = 10_000;

  /** A purge skips locked files. After this many, it stops: newer files are probably locked too. */
  private static final int REFUSALS_MAX = 100;

  /** Purges the obsolete keys with a prefix, and returns why some remain. */
  Optional<String> purge(String prefix, Predicate<String> isObsolete) {
    Map<String, Deque<String>> deleted;
    try {
      deleted = listDeleted(prefix, isObsolete);
    } catch (S3Exception e) {
      return Optional.of("listing them needs s3:ListBucketVersions. " + e.getMessage());
    }
    Optional<String> problem =
        deleted.size() < FILES_MAX ? Optional.empty() : Optional.of("the next prune deletes more");
    int refusals = 0;
    for (Map.Entry<String, Deque<String>> file : deleted.entrySet()) {
      try {
        for (String id : file.getValue()) {
          client.deleteObject(delete -> delete.bucket(bucket).key(file.getKey()).versionId(id));
        }
      } catch (S3Exception e) {
        problem =
            Optional.of(
                "Object Lock holds them, or s3:DeleteObjectVersion is missing. " + e.getMessage());
        if (++refusals == REFUSALS_MAX) {
          break;
        }
      }
    }
    return problem;
  }

  /**
   * Lists the ids of all versions and delete markers of the obsolete files, by key, in the order in
   * which to delete them. The newest marker comes last, because the file would return without it.
   *
   * <p>S3 lists that marker first, so ids are pushed to the front. A file's other versions may
   * follow on later pages.
   */
  private Map<String, Deque<String>> listDeleted(String prefix, Predicate<String> isObsolete) {
    Map<String, Deque<String>> deleted = new LinkedHashMap<>();
    for (ListObjectVersionsResponse page :
        client.listObjectVersionsPaginator(list -> list.bucket(bucket).prefix(prefix))) {
      for (DeleteMarkerEntry marker : page.deleteMarkers()) {
        if (marker.isLatest() && deleted.size() < FILES_MAX && isObsolete.test(marker.key())) {
          deleted.put(marker.key(), new ArrayDeque<>());
        }
        Optional.ofNullable(deleted.get(marker.key()))
            .ifPresent(ids -> ids.push(marker.versionId()));
      }
      for (ObjectVersion old : page.versions()) {
        Optional.ofNullable(deleted.get(old.key())).ifPresent(ids -> ids.push(old.versionId()));
      }
    }
    return deleted;
  }
}
