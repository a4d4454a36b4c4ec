package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.LoadState.Open;
import dev.isochrone.model.table.LoadState.Role;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.tables.FreezeSurvey.Frozen;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Part of the restore of the global directory from a copy, after the controllers have lost their
 * majority. It repeats the publications of staged commits that the copy may lack. Its calls block.
 *
 * <p>A staged commit ends in these steps. The directory <b>decides</b> it, a node writes its
 * patches, the directory <b>seals</b> it and raises the home version as a fence, and then it
 * <b>publishes</b> the commit, which opens its tables again. A partition has passed the fence once
 * it has frozen that version.
 *
 * <p>Suppose that the newest copy shows a decided commit with a patch. The lost directory may have
 * published that commit, and lost nodes may have known it and taken later writes. If the patch were
 * applied again, it would undo those writes. So this class asks the partitions how far they got.
 *
 * <ul>
 *   <li>The copy has the seal. A publication follows the seal's fence. So if a partition has not
 *       passed that fence, there was no publication and no later write, and the commit stays open.
 *       Otherwise the remaining regions have all rows of the commit, and it is published.
 *   <li>The copy lacks the seal. The commit may still have been sealed, because followers apply
 *       freezes and writes whatever their own directory says. Then the partitions have frozen a
 *       home version that the copy does not know. Another lost change looks the same, so the
 *       operator must give up the patches.
 * </ul>
 *
 * <p>A partition that has lost its majority may have passed the fence, so it counts as if it had.
 * The homes have acknowledged all rows before the seal, so that partition lacks them only as it may
 * lack any write.
 *
 * @param silent the regions that the restore forgets
 * @param named the names of the nodes and regions that the operator has declared lost for good
 * @param dropped the tables that the operator gives up
 */
public record LostPublications(
    FreezeSurvey survey, List<Region> silent, Set<String> named, Set<TableName> dropped) {

  /** Refused if a node that could tell does not answer, or if a patch might undo later writes. */
  public GlobalDirectoryState applyTo(GlobalDirectoryState copy) throws RefusedException {
    // The first home version that the copy does not know. If the lost directory has sealed a commit
    // that the copy shows without a seal, the fence of that seal is at least this version.
    int unknownVersion = copy.homes().versions().next().current();
    GlobalDirectoryState state = copy;
    for (String id : copy.commits().byId().keySet()) {
      CommitChanges commit = new CommitChanges(state, id);
      // The two cases of the class comment. `needsNode` holds for a decided commit that has patches
      // but no seal, and PATCHED is a decided commit with its seal. The second case matters only if
      // nodes are lost for good.
      if (commit.needsNode()) {
        state = publishIfFenced(state, id, unknownVersion);
      } else if (!named.isEmpty() && commit.phase() == CommitChanges.Phase.PATCHED) {
        state = publishIfFenced(state, id, state.commits().find(id).orElseThrow().fence());
      }
    }
    return state;
  }

  /**
   * Publishes a commit if all partitions may have frozen this home version. It leaves the commit
   * open if a region is certainly behind, which needs the answers of all its remaining nodes.
   *
   * <p>It asks only the regions that a publication of this commit waits for under any directory
   * ({@code alwaysAwaited}). If one of them is behind, the lost directory can't have published the
   * commit. Each node answers with the slots that have passed the fence there, and a region is
   * <b>behind</b> if some slot is in none of its answers. A silent region can't answer, so it never
   * counts as behind.
   */
  private GlobalDirectoryState publishIfFenced(GlobalDirectoryState state, String id, int fence)
      throws RefusedException {
    boolean isSealed = state.commits().find(id).orElseThrow().isSealed();
    Directory directory = state.directory();
    List<RegionEntry> regions =
        new Fences(survey, state)
            .alwaysAwaited(directory, CommitDriver.fencedTables(state, id, Set.of())).stream()
                .map(name -> directory.region(name).orElseThrow())
                .toList();
    List<Frozen> answers = survey.ask(directory.cluster().id(), regions, fence).join();
    // No replica that has answered has passed the fence. So none of them has a write from after a
    // publication, which the patch could undo.
    if (!isSealed && answers.stream().allMatch(answer -> answer.slots().isEmpty())) {
      return state; // A replica passes the fence before it gets any later write.
    }
    List<Frozen> possible =
        Stream.concat(answers.stream(), regions.stream().flatMap(this::lostPartitions)).toList();
    List<Region> behind =
        FreezeSurvey.behind(regions, possible).stream()
            .filter(region -> !silent.contains(region))
            .toList();
    for (Region region : behind) {
      requireAllAnswers(directory.region(region).orElseThrow(), answers);
    }
    if (!behind.isEmpty()) {
      return state;
    }
    HlcTimestamp at =
        answers.stream().map(Frozen::time).reduce(HlcTimestamp.MIN, HlcTimestamp::max);
    return publish(isSealed ? state : seal(state, id, at), id, at);
  }

  /**
   * Seals a commit whose seal the copy lacks, so that it is published without applying its patches
   * again. Refused unless the operator has given up each patch by dropping its hidden table.
   */
  private GlobalDirectoryState seal(GlobalDirectoryState state, String id, HlcTimestamp at)
      throws RefusedException {
    for (Open part : ClosedTables.parts(state.tables(), id)) {
      if (part.role() == Role.PATCH && !dropped.contains(part.hiddenName())) {
        throw Refusal.of(
                RefusalCode.INVALID_REQUEST,
                "a migration of %s may have ended, so writing its rows again could undo later writes. Start a missing node or controller, or keep the rows as they are with --drop %s"
                    .formatted(part.table(), part.hiddenName()))
            .asException();
      }
    }
    int step = state.commits().find(id).orElseThrow().step();
    return state.apply(new CommitCommand.Seal(id, step, at)).outcome().orThrow();
  }

  private static GlobalDirectoryState publish(
      GlobalDirectoryState state, String id, HlcTimestamp fencedAt) throws RefusedException {
    int fence = state.commits().find(id).orElseThrow().fence();
    HlcTimestamp at = CommitDriver.timeOfPublication(state, id, fencedAt);
    var publish =
        new CommitCommand.Publish(
            fence, new DefinitionCommand(id, 0, List.of(), List.of(), List.of(), at));
    return state.apply(new GlobalDirectoryCommand.Timed(at, publish)).outcome().orThrow();
  }

  /** Answers in the name of the partitions that have lost their majority, as if they had frozen. */
  private Stream<Frozen> lostPartitions(RegionEntry region) {
    return region.layout().partitions().stream()
        .filter(
            partition -> 2 * countRemaining(partition.replicas()) <= partition.replicas().size())
        .map(partition -> new Frozen(region.origin(), partition.slots(), HlcTimestamp.MIN));
  }

  private long countRemaining(Collection<NodeId> nodes) {
    return nodes.stream().filter(node -> !named.contains(node.name())).count();
  }

  private void requireAllAnswers(RegionEntry region, List<Frozen> answers) throws RefusedException {

    if (answers.stream().filter(answer -> answer.region().equals(region.origin())).count()
        < countRemaining(region.nodes().keySet())) {
      throw Refusal.of(
              RefusalCode.NOT_READY,
              "a migration was committing, and not all nodes of %s say how far it got; start them, or name them with --without"
                  .formatted(region.region()))
          .asException();
    }
  }
}
