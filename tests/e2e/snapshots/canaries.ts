// The data with which `model.ts` finds out whether a command has lost something.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { PersistentVolumeClaim } from "@flotilla/api";
import { parseKeyLines } from "@flotilla/rpc/etcd/key-lines";
import type { TestCluster } from "../../support/cluster.ts";
import { createClaim, shell } from "../../support/power-failure.ts";
import { ok } from "../../support/run.ts";

/** The namespace that `snapshot restore -n` restores. All claims are in it. */
export const NAMESPACE = "default";
const NAMESPACES = [NAMESPACE, "other"];
const PREFIX = "canary-";
/** Users keep backups here, next to the one directory that a snapshot leaves out. */
const ON_NODE = "/var/lib/etcd";
/** A database writes this file to its claim when it terminates, without syncing it. */
const LAST_WRITE = "last-write";

/** Such as "object other/canary-3", "claim canary-3" or "node worker1/canary-3". */
export type Canary = string;

/** Writes and finds canaries: ConfigMaps, files in a claim on a worker, and files on each node. */
export class Canaries {
  private readonly cluster: TestCluster;
  private readonly image: string;
  private count = 0;

  constructor(cluster: TestCluster, image: string) {
    this.cluster = cluster;
    this.image = image;
  }

  /** Writes a new canary of each kind durably. All nodes must run. */
  async write(): Promise<Canary[]> {
    const name = `${PREFIX}${++this.count}`;
    const nodes = await this.listNodes();
    const written = await Promise.all([
      ...NAMESPACES.map((namespace) => this.writeObject(namespace, name)),
      ...nodes.map(async (node) => {
        await this.runOnNode(
          node,
          `mkdir -p ${ON_NODE} && cd ${ON_NODE} && touch ${name} && sync -f .`,
        );
        return `node ${node}/${name}`;
      }),
    ]);

    const [pod = await this.createDatabase(nodes.at(-1) ?? "")] = await this.listDatabases();
    await shell(this.cluster, pod, `echo | dd of=/data/${name} conv=fsync 2>/dev/null`);
    return [...written, `claim ${name}`];
  }

  /** Writes an object, if the API acknowledges that at once. */
  async tryWriteObject(): Promise<Canary[]> {
    const name = `${PREFIX}${++this.count}`;
    const args = ["-n", NAMESPACE, "create", "configmap", name, "--request-timeout=2s"];
    const { code } = await this.cluster.tryKubectl(args);
    return code === 0 ? [`object ${NAMESPACE}/${name}`] : [];
  }

  /** Returns the canaries that the user can see in the cluster. All nodes must run. */
  async find(): Promise<Set<Canary>> {
    const { cluster } = this;
    const found: Canary[] = [];
    const addAll = (prefix: string, listing: string) => {
      for (const name of listing.split("\n")) {
        if (name.startsWith(PREFIX)) found.push(`${prefix}${name}`);
      }
    };

    for (const { metadata } of (await cluster.json("get", "configmaps", "-A")).items) {
      addAll(`object ${metadata.namespace}/`, metadata.name);
    }
    for (const node of await this.listNodes()) {
      addAll(`node ${node}/`, await this.runOnNode(node, `ls ${ON_NODE} || true`));
    }
    for (const pod of await this.listDatabases()) {
      addAll("claim ", await shell(cluster, pod, "ls /data"));
    }
    return new Set(found);
  }

  /** Whether a snapshot has what a database on this node wrote when it was evicted. */
  hasLastWrite(snapshot: string, node: string): boolean {
    const volumes = join(this.locateSnapshot(snapshot), "nodes", node, "var/lib/volumes");
    return readdirSync(volumes).some((volume) => existsSync(join(volumes, volume, LAST_WRITE)));
  }

  /** Returns the canaries in a snapshot's files, without restoring it. */
  findInSnapshot(name: string): Set<Canary> {
    const directory = this.locateSnapshot(name);
    const list = (...path: string[]) =>
      existsSync(join(directory, ...path)) ? readdirSync(join(directory, ...path)) : [];
    const found: Canary[] = [];

    for (const { key } of parseKeyLines(readFileSync(join(directory, "etcd.jsonl")))) {
      const [, object] = /^\/registry\/configmaps\/(.*)$/.exec(key.toString()) ?? [];
      if (object) found.push(`object ${object}`);
    }
    for (const node of list("nodes")) {
      for (const file of list("nodes", node, ON_NODE)) found.push(`node ${node}/${file}`);
      for (const volume of list("nodes", node, "var/lib/volumes")) {
        for (const file of list("nodes", node, "var/lib/volumes", volume)) {
          found.push(`claim ${file}`);
        }
      }
    }
    return new Set(found.filter((canary) => canary.includes(PREFIX)));
  }

  async listNodes(): Promise<string[]> {
    return (await this.cluster.status()).nodes.map(({ name }) => name);
  }

  private locateSnapshot(name: string): string {
    return join(this.cluster.stateDir, this.cluster.name, "snapshots", name);
  }

  private runOnNode(node: string, script: string): Promise<string> {
    const { cluster } = this;
    const command = cluster.command(["ssh", "--name", cluster.name, node, "sh", "-c", script]);
    return ok(...command, { env: cluster.environment });
  }

  private async writeObject(namespace: string, name: string): Promise<Canary> {
    await this.cluster.fastKubectl("-n", namespace, "create", "configmap", name);
    return `object ${namespace}/${name}`;
  }

  /** Returns the pods whose claims are Bound, on nodes that the cluster has. */
  private async listDatabases(): Promise<string[]> {
    const nodes = await this.listNodes();
    const claims: PersistentVolumeClaim[] = (await this.cluster.json("get", "pvc")).items;
    return claims
      .filter(({ status }) => status?.phase === "Bound")
      .filter(({ metadata }) => nodes.some((node) => metadata.name?.startsWith(`db-${node}-`)))
      .map(({ metadata }) => `${metadata.name}-0`);
  }

  /** Creates a StatefulSet with a claim of the same name, and resolves to the name of its pod. */
  private async createDatabase(node: string): Promise<string> {
    const name = `db-${node}-${this.count}`;
    await createClaim(this.cluster, name, "16Mi");
    await this.cluster.apply(`
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      nodeSelector: {kubernetes.io/hostname: ${node}}
      tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
      terminationGracePeriodSeconds: 5
      containers:
        - name: db
          image: "${this.image}"
          command: [sh, -c, 'trap "echo >/data/${LAST_WRITE}; exit" TERM; sleep 99999 & wait']
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: ${name}}}]
`);
    return `${name}-0`;
  }
}
