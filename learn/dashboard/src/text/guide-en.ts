/** The roles of the nodes in a step. */
export interface Roles {
  /** The etcd leader. */
  leader: string;
  /** A running node other than the leader. */
  other: string;
  /** The last running node, which is later partitioned. */
  isolated: string;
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
      task: (_: Roles) =>
        "A real Kubernetes control plane runs in this tab, with simulated containers. Its state is stored in etcd, which runs on the nodes cp1, cp2 and cp3. They replicate a log with the Raft protocol: the leader (marked with a flag) sends each new entry to the followers. An entry is committed once a **quorum**, two of the three, has stored it.",
      choices: (_: Roles) => ["Start three web servers"],
      result: (_before: Roles, _after: Roles, _choice: number) =>
        "Three web servers are now running on the worker nodes. Starting them took many writes to etcd. Each blue mark is a committed entry, stored on at least two nodes.",
    },
    one: {
      title: "Lose one node",
      task: ({ leader }: Roles) => `What happens if the leader fails? Stop ${leader} to find out.`,
      choices: ({ leader }: Roles) => [`Stop ${leader}`],
      result: (before: Roles, { leader, other }: Roles, _choice: number) =>
        `${leader} is the new leader. It won the election with **two of three votes**: its own and ${other}'s. These two still form a quorum, so the cluster keeps working without ${before.leader}, and no committed data is lost.`,
    },
    two: {
      title: "Lose a second node",
      task: ({ leader, other }: Roles) =>
        `Now stop ${other} too, leaving only ${leader}. It is healthy and has the complete log. Will it still accept writes? Either answer stops ${other}.`,
      choices: (_: Roles) => ["Yes, it continues", "No, it stops"],
      result: ({ leader }: Roles, _after: Roles, choice: number) =>
        `${choice === 1 ? "You were right: it" : "Many expect that, but it"} stops. ${leader} requests votes and gets only its own: **one of three** is not a quorum. With no leader, etcd accepts no writes. The web servers keep running, because they don't need etcd to serve requests. But why can't ${leader} continue on its own?`,
    },
    cut: {
      title: "Partition the network",
      task: ({ isolated }: Roles) =>
        `${isolated} can't tell whether the other nodes are down or just unreachable. Try a network partition: all nodes run again, but ${isolated} can't reach the other two.`,
      choices: ({ isolated }: Roles) => [`Isolate ${isolated}`],
      result: ({ isolated }: Roles, { leader, other }: Roles, _choice: number) =>
        `The cluster is now partitioned. ${leader} and ${other} have a quorum, so they keep accepting writes. ${isolated} is in the minority, so it accepts none. **If one member were enough, both sides would commit conflicting writes**. This is called split brain.`,
    },
    heal: {
      title: "Heal the partition",
      task: ({ isolated }: Roles) =>
        `The other two members have continued without ${isolated}. What happens when it can reach them again?`,
      choices: ({ isolated }: Roles) => [`Reconnect ${isolated}`],
      result: ({ isolated }: Roles, _after: Roles, _choice: number) =>
        `${isolated} has caught up with the leader's log. So why does etcd need a quorum? **Any two quorums share at least one member**, so only one side of a partition can make progress, and every quorum includes a member with the latest committed entry. With five members, the quorum is three, and two can fail.`,
    },
  },
};
