import assert from "node:assert/strict";
import { until } from "@flotilla/testing";
import { type Addon, checkOut, runHelm } from "./addon.ts";
import { runInClient } from "./client.ts";
import { fetchDebian } from "./images.ts";

/** Debian 12's. */
const VERSION = "v1.5.0";
const CHART = {
  repository: "prometheus-community/helm-charts",
  tag: "prometheus-node-exporter-4.49.2",
  directory: "charts/prometheus-node-exporter",
};

export const nodeExporter: Addon = {
  namespace: "node-exporter",

  getImages: async () => ({
    [`quay.io/prometheus/node-exporter:${VERSION}`]: {
      rootfs: await fetchDebian(),
      config: { Entrypoint: ["prometheus-node-exporter"] },
    },
  }),

  async install(cluster) {
    const chart = await checkOut(cluster, CHART);
    await runHelm(cluster, "install", "node-exporter", chart, `--set=image.tag=${VERSION}`);
  },

  async use(cluster) {
    await until(async () => {
      const scrape = "timeout 10 wget -qO- $NODE_IP:9100/metrics";
      const output = await runInClient(cluster, `echo $NODE_NAME; ${scrape}`);
      assert.match(output, /^(\S+)\n.*\nnode_uname_info\{[^}]*nodename="\1"/s);
      assert.match(output, /^node_filesystem_size_bytes\{.*mountpoint="\/"\} [1-9]/m);
    });
  },

  uninstall: (cluster) => runHelm(cluster, "uninstall", "node-exporter"),
};
