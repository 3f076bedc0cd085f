import type { NodeId } from "@flotilla/raft";
import type { Member } from "../members.ts";
import type { PeerTransport } from "./transport.ts";

/**
 * Wraps a transport so that it also connects to members that this member's log doesn't name yet
 * (etcd's remotes). A lagging member may have a leader that joined the cluster after the last entry
 * in its log, and has to respond to it to get the missing entries. A member sends its URLs when it
 * connects, and they are used until the log names it.
 */
export function withRemotes(inner: PeerTransport, self: NodeId): PeerTransport {
  const remotes = new Map<NodeId, Member>();
  let members: readonly Member[] = [];

  return {
    get events() {
      return inner.events;
    },
    set events(events) {
      inner.events = events;
    },
    sync(now) {
      members = [...now];
      for (const m of members) remotes.delete(m.id);
      inner.sync([...members, ...remotes.values()]);
    },
    isUp: (id) => inner.isUp(id),
    connection: (id) => inner.connection(id),
    send: (messages) => inner.send(messages),
    markActive(id, peerURLs) {
      inner.markActive(id, peerURLs);
      if (id === self || peerURLs.length === 0 || members.some((m) => m.id === id)) return;
      remotes.set(id, { id, name: "", peerURLs, clientURLs: [], isLearner: false });
      inner.sync([...members, ...remotes.values()]);
    },
    close: () => inner.close(),
  };
}
