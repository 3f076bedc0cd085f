import assert from "node:assert/strict";
import { until } from "@flotilla/testing";
import { type Addon, applyEventually, checkOut, runHelm } from "./addon.ts";
import { runInClient } from "./client.ts";
import { fetchProgram } from "./images.ts";

const VERSION = "1.8.4";
export const COREDNS_IMAGE = `docker.io/coredns/coredns:${VERSION}`;
const CHART = { repository: "coredns/helm", tag: "coredns-1.46.2", directory: "charts/coredns" };

/** It runs next to the cluster's own DNS server. */
export const coredns: Addon = {
  namespace: "coredns",

  getImages: async () => ({
    [COREDNS_IMAGE]: {
      files: [await fetchProgram(`coredns=${VERSION}`, "coredns")],
      config: { Entrypoint: ["coredns"] },
    },
  }),

  async install(cluster) {
    const chart = await checkOut(cluster, CHART);
    await runHelm(cluster, "install", "coredns", chart, `--set=image.tag=${VERSION}`);
  },

  async use(cluster, unique) {
    await applyEventually(
      cluster,
      `
apiVersion: v1
kind: Service
metadata: {name: ${unique}, namespace: default}
spec: {clusterIP: None, selector: {app: client}}
`,
    );

    await until(async () => {
      const { clusterIP } = (await cluster.json("get", "service/coredns")).spec;
      const lookUp = `nslookup -type=a ${unique}.default.svc.cluster.local. ${clusterIP}`;
      const output = await runInClient(cluster, `hostname -i; ${lookUp}`);
      assert.match(output, /^(\S+)\n.*\nAddress: \1\n/s);
    });
  },

  uninstall: (cluster) => runHelm(cluster, "uninstall", "coredns"),
};
