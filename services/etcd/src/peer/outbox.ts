import type { AppendReply, Message, NodeId } from "@flotilla/raft";

/**
 * Batches outgoing messages, so that each member gets them in one frame. An acknowledgment of index
 * 7 supersedes an earlier one of index 5. Under load this removes most acknowledgments.
 */
export class Outbox {
  private messages: Message[] = [];
  private scheduled = false;
  private readonly send: (messages: readonly Message[]) => void;

  /**
   * Creates an empty outbox that passes its batches to `send`.
   * @param send called in a microtask after the first `add`, or earlier by `flush`
   */
  constructor(send: (messages: readonly Message[]) => void) {
    this.send = send;
  }

  add(messages: readonly Message[]): void {
    for (const m of messages) this.messages.push(m);
    if (this.scheduled || this.messages.length === 0) return;
    this.scheduled = true;
    queueMicrotask(() => this.flush());
  }

  flush(): void {
    this.scheduled = false;
    const { messages } = this;
    this.messages = [];
    if (messages.length > 0) this.send(withoutSuperseded(messages));
  }
}

/**
 * Removes each successful append response that is followed by a newer one to the same leader in the
 * same term.
 */
export function withoutSuperseded(messages: readonly Message[]): readonly Message[] {
  const out: Message[] = [];
  /** The newest successful response to each leader. The loop runs backward, so it comes first. */
  const newest = new Map<NodeId, AppendReply>();
  for (let i = messages.length - 1; i >= 0; i--) {
    const m = messages[i]!;
    if (m.type === "append-reply" && !m.rejected) {
      const later = newest.get(m.to);
      if (later && later.term === m.term && later.index >= m.index) continue;
      newest.set(m.to, m);
    }
    out.push(m);
  }
  return out.reverse();
}
