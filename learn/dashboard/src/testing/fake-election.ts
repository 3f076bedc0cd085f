import type { RaftMessage, RaftRecord, RaftTraced } from "@flotilla/recording";

interface Failover {
  /**
   * When the old leader stopped, and how much later the winner's timeout expired and it was
   * elected.
   */
  at: number;
  timeoutMs: number;
  electedMs: number;
  old: string;
  winner: string;
  voter: string;
  /** The old leader's term, and the last index of all logs. */
  term: number;
  last: number;
}

/**
 * Returns the traces of an election that the first candidate wins, in the form in which real
 * members record them.
 */
export function fakeElection({
  at,
  timeoutMs,
  electedMs,
  old,
  winner,
  voter,
  term,
  last,
}: Failover): RaftTraced[] {
  const oldLog = Array.from({ length: 16 }, () => term);
  const before = {
    role: "follower",
    term,
    vote: old,
    leader: old,
    last,
    committed: last,
    logTerms: oldLog,
    elapsedMs: 0,
    expiredMs: 0,
  };
  const traces = new Map<string, RaftRecord[]>();

  const record = (member: string, afterMs: number, kind: string, change: Partial<RaftRecord>) => {
    const trace = traces.get(member) ?? [];
    const state = trace.at(-1) ?? {
      ...before,
      timeoutMs: timeoutMs + (member === winner ? 0 : 60),
    };
    const atMs = at + afterMs;
    traces.set(member, [
      ...trace,
      {
        ...state,
        sequence: atMs * 1000 + trace.length,
        atMs,
        kind,
        peer: "",
        message: undefined,
        ...change,
      },
    ]);
  };

  /**
   * Sends a message, which arrives a millisecond later and changes the recipient. Requests also go
   * to the old leader.
   */
  const send = (
    from: string,
    afterMs: number,
    fields: Partial<RaftMessage> & { type: string },
    change: Partial<RaftRecord>,
  ) => {
    const message = { term: term + 1, index: 0, entries: 0, rejected: false, ...fields };
    const to = from === winner ? voter : winner;
    if (from === winner) record(from, afterMs, "sent", { peer: old, message });
    record(from, afterMs, "sent", { peer: to, message });
    record(to, afterMs + 1, "received", { peer: from, message, ...change });
  };

  const newLog = { last: last + 1, logTerms: [...oldLog.slice(1), term + 1] };
  for (const member of [winner, voter]) record(member, 0, "contact", {});
  record(winner, timeoutMs, "timeout", { role: "pre-candidate", leader: "", expiredMs: timeoutMs });
  send(winner, timeoutMs, { type: "pre-vote", index: last }, { elapsedMs: timeoutMs });

  send(
    voter,
    timeoutMs + 2,
    { type: "pre-vote-reply" },
    { role: "candidate", term: term + 1, vote: winner },
  );
  send(
    winner,
    timeoutMs + 4,
    { type: "vote", index: last },
    { term: term + 1, vote: winner, leader: "", elapsedMs: 0 },
  );
  send(voter, electedMs - 1, { type: "vote-reply" }, { role: "leader", leader: winner, ...newLog });

  send(
    winner,
    electedMs + 1,
    { type: "append", index: last, entries: 1 },
    { leader: winner, ...newLog },
  );
  send(voter, electedMs + 6, { type: "append-reply", index: last + 1 }, { committed: last + 1 });
  send(winner, electedMs + 8, { type: "append", index: last + 1 }, { committed: last + 1 });

  const voters = [old, winner, voter];
  return [...traces].map(([member, records]) => ({
    type: "raft-traced",
    at: at + electedMs + 9,
    member: `member/${member}`,
    voters,
    records,
  }));
}
