/** The roles of the nodes in a step. */
export interface Cast {
  /** The etcd leader. */
  leader: string;
  /** Another running node. */
  other: string;
  /** The last running node, which is later partitioned. */
  alone: string;
}

/** The guided tour's strings, in simple Markdown. guide-es.ts has the Spanish ones. */
export const guideEn = {
  title: "Why does etcd need a quorum?",
  progress: (step: number, steps: number) => `${step} of ${steps}`,
  watch: "Watch the nodes …",
  next: "Next",
  again: "Start over",
  goOn: "Continue with the labs",
  steps: {
    write: {
      title: "Three nodes, one Raft log",
      task: (_: Cast) =>
        "This is a real Kubernetes cluster, running in this tab. Its state is stored in etcd, which runs on the nodes cp1, cp2 and cp3. They replicate a log with the Raft protocol: the leader (marked with a flag) sends each new entry to the followers. An entry is committed once a **quorum**, two of the three, has stored it.",
      choices: (_: Cast) => ["Start three web servers"],
      result: (_before: Cast, _after: Cast, _choice: number) =>
        "Three web servers are now running on the worker nodes. Starting them took many writes to etcd. Each blue mark is a committed entry, stored on at least two nodes.",
    },
    one: {
      title: "Lose one node",
      task: ({ leader }: Cast) => `What happens if the leader fails? Stop ${leader} to find out.`,
      choices: ({ leader }: Cast) => [`Stop ${leader}`],
      result: (before: Cast, { leader, other }: Cast, _choice: number) =>
        `${leader} is the new leader. It won the election with **two of three votes**: its own and ${other}'s. These two still form a quorum, so the cluster keeps working without ${before.leader}, and no committed data is lost.`,
    },
    two: {
      title: "Lose a second node",
      task: ({ leader, other }: Cast) =>
        `Now stop ${other} too, leaving only ${leader}. It is healthy and has the complete log. Will it still accept writes? Either answer stops ${other}.`,
      choices: (_: Cast) => ["Yes, it continues", "No, it stops"],
      result: ({ leader }: Cast, _after: Cast, choice: number) =>
        `${choice === 1 ? "You were right: it" : "Many expect that, but it"} stops. ${leader} requests votes and gets only its own: **one of three** is not a quorum. With no leader, etcd accepts no writes. The web servers keep running, because they need none. But why can't ${leader} continue on its own?`,
    },
    cut: {
      title: "Partition the network",
      task: ({ alone }: Cast) =>
        `${alone} can't tell whether the other nodes are down or just unreachable. Try a network partition: all nodes run again, but ${alone} can't reach the other two.`,
      choices: ({ alone }: Cast) => [`Isolate ${alone}`],
      result: ({ alone }: Cast, { leader, other }: Cast, _choice: number) =>
        `The cluster is now partitioned. ${leader} and ${other} have a quorum, so they keep accepting writes. ${alone} is in the minority, so it accepts none. **If one member were enough, both sides would commit conflicting writes**. This is called split brain.`,
    },
    mend: {
      title: "Heal the partition",
      task: ({ alone }: Cast) => `The other two members have continued without ${alone}. What happens when it can reach them again?`,
      choices: ({ alone }: Cast) => [`Reconnect ${alone}`],
      result: ({ alone }: Cast, _after: Cast, _choice: number) =>
        `${alone} has caught up with the leader's log. So why does etcd need a quorum? **Any two quorums share at least one member**, so only one side of a partition can make progress, and every quorum includes a member with the latest committed entry. With five members, the quorum is three, and two can fail.`,
    },
  },
};
