/** Determines by discovery where the objects of each kind are created. */
import type { Client } from "./client.ts";

/** The namespace of most objects with which the servers are compared. */
export const NAMESPACE = "apidiff";
/** Limits use a separate namespace, since they would mutate the pods of other cases. */
const LIMITS = "apidiff-limits";
const LIMITED = "apidiff-limited";
const chooseNamespace = (kind: string): string =>
  kind === "LimitRange" || kind === "ResourceQuota" ? LIMITS : NAMESPACE;

export interface Resource {
  /** The URL of the collection, such as `/api/v1/namespaces/apidiff/pods`. */
  path: string;
}

interface Discovered {
  name: string;
  kind: string;
  namespaced: boolean;
  verbs: string[];
}

/** Returns a resource for each `apiVersion/kind` whose objects can be created. */
export async function discover(client: Client): Promise<Map<string, Resource>> {
  const get = async (path: string) => (await client.send({ method: "GET", path })).body;
  const found = new Map<string, Resource>();
  const add = async (groupVersion: string, base: string) => {
    const { resources } = (await get(base)) as { resources: Discovered[] };
    for (const { name, kind, namespaced, verbs } of resources) {
      if (name.includes("/") || !verbs.includes("create")) continue;
      found.set(`${groupVersion}/${kind}`, {
        path: `${base}${namespaced ? `/namespaces/${chooseNamespace(kind)}` : ""}/${name}`,
      });
    }
  };
  await add("v1", "/api/v1");
  const { groups } = (await get("/apis")) as { groups: { versions: { groupVersion: string }[] }[] };
  for (const { versions } of groups) {
    for (const { groupVersion } of versions) await add(groupVersion, `/apis/${groupVersion}`);
  }
  return found;
}

/** Returns where the same objects are created in a namespace with a quota and limits. */
export const inLimits = ({ path }: Resource): Resource => ({
  path: path.replace(`/namespaces/${NAMESPACE}/`, `/namespaces/${LIMITED}/`),
});

/**
 * Each object either fits or doesn't, whatever else is in the namespace, because requests come in
 * another order at each server. No controller copies the quota into its status, from which the
 * server reads it.
 */
const HARD = {
  "count/configmaps": "0",
  "count/replicasets.apps": "0",
  "services.nodeports": "0",
  "requests.cpu": "1M",
  "limits.memory": "1Ei",
  "requests.storage": "0",
};
const DEFAULTS = {
  type: "Container",
  default: { cpu: "2" },
  defaultRequest: { cpu: "1" },
  max: { cpu: "3" },
  min: { memory: "1Mi" },
};

/** Creates the namespaces, with the service account that pods need. */
export async function prepare(client: Client): Promise<void> {
  const post = (path: string, body: object) =>
    client.send({ method: "POST", path: `/api/v1/namespaces${path}`, body });
  for (const name of [NAMESPACE, LIMITS, LIMITED]) {
    await post("", { metadata: { name } });
    await post(`/${name}/serviceaccounts`, { metadata: { name: "default" } });
  }
  await post(`/${LIMITED}/limitranges`, {
    metadata: { name: "limits" },
    spec: { limits: [DEFAULTS] },
  });
  await post(`/${LIMITED}/resourcequotas`, { metadata: { name: "quota" }, spec: { hard: HARD } });
  const used = Object.fromEntries(Object.keys(HARD).map((name) => [name, "0"]));
  const path = `/api/v1/namespaces/${LIMITED}/resourcequotas/quota/status`;
  await client.send({
    method: "PATCH",
    path,
    body: { status: { hard: HARD, used } },
    type: "application/merge-patch+json",
  });
}
