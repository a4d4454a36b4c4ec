package dev.isochrone.client;

import dev.isochrone.api.v1.OperationAnswer;
import dev.isochrone.client.routing.NodeHealth;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.RefusalWire;
import dev.isochrone.wire.SharedHeader;
import dev.isochrone.wire.grpc.GrpcRefusals.SendState;
import dev.isochrone.wire.grpc.OperationClient;
import io.grpc.StatusRuntimeException;
import java.util.Set;

/**
 * Records the response time and the success or failure of one get in the {@link NodeHealth} of its
 * node, and passes the reply on.
 */
final class MeasuredReply implements OperationClient.Reply {
  /** The refusals that count as a failure of the node. Others count neither way. */
  private static final Set<RefusalCode> UNFIT =
      Set.of(RefusalCode.NOT_READY, RefusalCode.OVERLOADED);

  private final NodeHealth node;
  private final Ticker ticker;
  private final long sentNanos;
  private final OperationClient.Reply next;

  /** Whether this get has been counted as a success or failure. Only the event loop uses it. */
  private boolean isJudged;

  /** Create it right before the get is sent. */
  MeasuredReply(NodeHealth node, Ticker ticker, OperationClient.Reply next) {
    this.node = node;
    this.ticker = ticker;
    this.sentNanos = ticker.nanos();
    this.next = next;
    node.onSent(sentNanos);
  }

  /**
   * Counts a failure, because a <b>hedge</b>, the same get sent to a second replica after this one
   * was slow, has answered first.
   */
  void onOvertaken() {
    judge(/* isSuccess= */ false);
  }

  @Override
  public void onAnswer(OperationAnswer answer, SharedHeader shared) {
    node.onEnded();
    if (!answer.hasRefused()) { // A refusal is quick, and says nothing about reads.
      node.onAnswered(ticker.nanos() - sentNanos);
      judge(/* isSuccess= */ true);
    } else if (UNFIT.contains(RefusalWire.fromProto(answer.getRefused()).code())) {
      judge(/* isSuccess= */ false);
    }
    next.onAnswer(answer, shared);
  }

  @Override
  public void onFailure(StatusRuntimeException failure, SendState sendState) {
    node.onEnded();
    judge(/* isSuccess= */ false);
    next.onFailure(failure, sendState);
  }

  @Override
  public void onOverdue() {
    judge(/* isSuccess= */ false);
    next.onOverdue();
  }

  private void judge(boolean isSuccess) {
    if (!isJudged) {
      isJudged = true;
      if (isSuccess) {
        node.onSuccess();
      } else {
        node.onFailure();
      }
    }
  }
}
