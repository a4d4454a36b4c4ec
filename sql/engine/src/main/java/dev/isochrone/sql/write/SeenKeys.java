package dev.isochrone.sql.write;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.key.Key;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.PrivateRows;
import dev.isochrone.sql.spill.Scratch;
import dev.isochrone.sql.store.StoreTransaction.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys, by which a statement recognises the rows that it has handled already. The first
 * keys stay on the heap. Once the memory account is full, further keys go to {@code rest}, which
 * spills to temporary files. The set lasts until its account is cleared, which frees those files.
 */
public final class SeenKeys {
  private final Memory.Account memory;
  private final Set<Key> first = new HashSet<>();
  private @Nullable PrivateRows rest;

  public SeenKeys(Memory.Account memory) {
    this.memory = memory;
  }

  public boolean contains(Key key) {
    return first.contains(key) || (rest != null && rest.find(key, Scratch.NEWEST).isPresent());
  }

  /** Returns whether the key is new. */
  @CanIgnoreReturnValue
  public boolean add(Key key) {
    if (contains(key)) {
      return false;
    } else if (rest != null) {
      // Only the key matters, and a deletion is the smallest write that stores one.
      rest.write(List.of(Write.delete(key)));
    } else {
      first.add(key);
      memory.add(Memory.sizeOf(key));
      rest = memory.isFull() ? memory.newSortedRows() : null;
    }
    return true;
  }
}
