import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import type { Membership } from "@flotilla/cluster-spec";
import { type ClusterCas, caCertHash, createClusterCas } from "@flotilla/pki";
import { observeNode, planMemberships } from "./membership.ts";

const env = { nowMs: 0, random: seededRandom(1) };
const [OURS, OTHER] = [createClusterCas(env), createClusterCas(env)];

type Files = Record<string, string>;

const worker = ({ ca }: ClusterCas): Files => ({ "kubelet.conf": "", "pki/ca.crt": ca.cert });
const controlPlane = (cas: ClusterCas): Files => ({
  ...worker(cas),
  "pki/apiserver.crt": "",
  "pki/ca.key": cas.ca.key,
  "pki/etcd/ca.crt": cas.etcdCa.cert,
  "pki/etcd/ca.key": cas.etcdCa.key,
  "pki/front-proxy-ca.crt": cas.frontProxyCa.cert,
  "pki/front-proxy-ca.key": cas.frontProxyCa.key,
  "pki/sa.pub": cas.serviceAccount.publicPem,
  "pki/sa.key": cas.serviceAccount.privatePem,
});

/** @param nodes without files, a node is off */
const plan = (...nodes: [Membership, Files?][]) =>
  planMemberships(
    caCertHash(OURS.ca.cert),
    nodes.map(([membership, files]) => ({
      membership,
      observation: files && observeNode((path) => files[path.replace("/etc/kubernetes/", "")]),
    })),
  );

test("the first control plane node's CAs are adopted, and a second cluster's are not", () => {
  assert.deepEqual(plan(["blank", {}], ["blank", controlPlane(OTHER)], ["blank", worker(OTHER)]), {
    memberships: ["blank", "control-plane", "worker"],
    adopt: OTHER,
  });
  assert.deepEqual(plan(["blank", controlPlane(OTHER)], ["control-plane", controlPlane(OURS)]), {
    memberships: ["other-cluster", "control-plane"],
  });
});

test("a cluster is kept while its control plane is off or damaged", () => {
  const damaged = { ...controlPlane(OURS), "pki/ca.crt": "garbage" };
  for (const files of [undefined, damaged]) {
    assert.deepEqual(plan(["control-plane", files], ["blank", controlPlane(OTHER)]), {
      memberships: ["control-plane", "other-cluster"],
    });
  }
});

test("after a reset and a new init, the old workers belong to another cluster", () => {
  const { memberships } = plan(["control-plane", controlPlane(OTHER)], ["worker", worker(OURS)]);
  assert.deepEqual(memberships, ["control-plane", "other-cluster"]);
});

test("a CA whose key doesn't match isn't adopted", () => {
  const files = { ...controlPlane(OTHER), "pki/ca.key": OURS.ca.key };
  assert.deepEqual(plan(["blank", files]), { memberships: ["other-cluster"] });
});
