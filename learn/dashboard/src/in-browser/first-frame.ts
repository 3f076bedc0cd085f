import type { Entry, Frame, Key } from "@flotilla/recording";

const nodes = (prefix: string, role: "control-plane" | "worker", octet: number): [Key, Entry][] =>
  [1, 2, 3].map((at) => [
    `node/${prefix}${at}`,
    { role, address: `172.30.0.${octet + at}`, state: "running" },
  ]);

/**
 * Returns a frame with the nodes of a new cluster, which is shown immediately while the worker's
 * bundle is still loading.
 */
export const firstFrame = (at: number): Frame => ({
  at,
  full: true,
  entries: Object.fromEntries<Entry>([
    [
      "cluster/in-your-browser",
      { name: "in-your-browser", state: "starting", server: "", failover: "default", unknown: [] },
    ],
    ...nodes("cp", "control-plane", 10),
    ...nodes("worker", "worker", 20),
  ]),
  events: [],
});
