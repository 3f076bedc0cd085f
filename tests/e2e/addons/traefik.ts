import assert from "node:assert/strict";
import { until } from "@flotilla/testing";
import { type Addon, applyEventually, checkOut, runHelm } from "./addon.ts";
import { runInClient } from "./client.ts";
import { fetchDebian, fetchProgram } from "./images.ts";

const VERSION = "3.7.1";
const CHART = { repository: "traefik/traefik-helm-chart", tag: "v40.2.0", directory: "traefik" };

export const traefik: Addon = {
  namespace: "traefik",

  getImages: async () => ({
    [`docker.io/library/traefik:v${VERSION}`]: {
      rootfs: await fetchDebian(),
      files: [await fetchProgram(`traefik=${VERSION}`, "traefik")],
      config: { Entrypoint: ["traefik"] },
    },
  }),

  install: async (cluster) =>
    runHelm(cluster, "install", "traefik", await checkOut(cluster, CHART)),

  async use(cluster, unique) {
    await applyEventually(
      cluster,
      `
apiVersion: traefik.io/v1alpha1
kind: IngressRoute
metadata: {name: hello, namespace: default}
spec:
  routes: [{kind: Rule, match: 'Host("${unique}.route")', services: [{name: client, port: 8080}]}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: hello, namespace: default}
spec:
  ingressClassName: traefik
  rules:
    - host: ${unique}.ingress
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: client, port: {number: 8080}}}}]
`,
    );

    await until(async () => {
      const { status } = await cluster.json("get", "ingress/hello", "--namespace=default");
      const { ip } = status.loadBalancer.ingress[0];
      for (const domain of ["route", "ingress"]) {
        const get = `timeout 5 wget -qO- --header 'Host: ${unique}.${domain}' ${ip}`;
        assert.equal(await runInClient(cluster, get), "hello\n");
      }
    });
  },

  uninstall: (cluster) => runHelm(cluster, "uninstall", "traefik"),
};
