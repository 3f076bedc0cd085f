import type { Entry, Frame, Key } from "@flotilla/recording";

const machines = (prefix: string, role: "control-plane" | "worker", octet: number): [Key, Entry][] =>
  [1, 2, 3].map((at) => [`machine/${prefix}${at}`, { role, address: `172.30.0.${octet + at}`, state: "running" }]);

/** The machines of a new cluster. The page shows them at once, while the browser still reads the cluster's program. */
export const firstFrame = (at: number): Frame => ({
  at,
  full: true,
  entries: Object.fromEntries<Entry>([
    ["cluster/in-your-browser", { name: "in-your-browser", state: "starting", server: "", failover: "default", unknown: [] }],
    ...machines("cp", "control-plane", 10),
    ...machines("worker", "worker", 20),
  ]),
  events: [],
});
