// Runs a small server in place of each managed database that the check file names.
import type { KubeObject, NetworkPolicy, Secret } from "@flotilla/api";
import { describeObject } from "../copies/relocate.ts";
import type { StandIn } from "../input/config.ts";
import { STAND_IN_LABEL } from "../model/application.ts";
import { type Change, type Draft, replaceStrings, toBase64 } from "./draft.ts";

const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";
/** The user of all three official images. Pod Security's restricted profile needs a number. */
const USER_ID = 999;

interface Server {
  image: string;
  port: number;
  /** Returns the fields of the container, for Docker Hub's official image. */
  configure(standIn: StandIn): { env?: Record<string, string>; args?: string[] };
}

export const SERVERS: Record<StandIn["type"], Server> = {
  postgres: {
    image: "postgres:17",
    port: 5432,
    configure: ({ user, password, database }) => ({
      env: {
        POSTGRES_USER: user,
        POSTGRES_PASSWORD: password || "unused",
        POSTGRES_DB: database,
        POSTGRES_HOST_AUTH_METHOD: "trust",
        PGDATA: "/data/db",
      },
    }),
  },
  mysql: {
    image: "mysql:8.4",
    port: 3306,
    configure: ({ user, password, database }) => ({
      env: {
        MYSQL_ALLOW_EMPTY_PASSWORD: "yes",
        MYSQL_DATABASE: database,
        ...(user === "root"
          ? { MYSQL_ROOT_PASSWORD: password }
          : { MYSQL_USER: user, MYSQL_PASSWORD: password }),
      },
      args: ["--datadir=/data/db"],
    }),
  },
  redis: {
    image: "redis:7",
    port: 6379,
    configure: ({ password }) => ({
      args: [
        "redis-server",
        "--dir",
        "/data",
        "--appendonly",
        "yes",
        "--protected-mode",
        "no",
        "--requirepass",
        password,
      ],
    }),
  },
};

const ADMITTED: Change = {
  action: "Let pods reach the stand-ins in spite of",
  meaning: "Whether they may reach production's databases isn't checked.",
};
const ADDED: Change = {
  action: "Ran empty stand-ins for",
  meaning:
    "They have no TLS, and production's data, latency and failover aren't checked. They only fail when a scenario takes them away.",
};

function createObjects(standIn: StandIn, namespace: string): KubeObject[] {
  const { image, port, configure } = SERVERS[standIn.type];
  const { env = {}, args } = configure(standIn);
  const labels = { [STAND_IN_LABEL]: standIn.name };
  const metadata = { name: standIn.name, namespace, labels };

  const container = {
    name: standIn.type,
    image: standIn.image ?? image,
    imagePullPolicy: "IfNotPresent",
    args,
    env: Object.entries(env).map(([name, value]) => ({ name, value })),
    // The images only listen on TCP once they have created the database.
    readinessProbe: { tcpSocket: { port }, periodSeconds: 1 },
    volumeMounts: [{ name: "data", mountPath: "/data" }],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  };
  const pod = {
    containers: [container],
    // No scenario drains the control plane node, or turns it off.
    nodeSelector: { [CONTROL_PLANE]: "" },
    tolerations: [{ key: CONTROL_PLANE, operator: "Exists" }],
    securityContext: {
      runAsNonRoot: true,
      runAsUser: USER_ID,
      fsGroup: USER_ID,
      seccompProfile: { type: "RuntimeDefault" },
    },
  };
  const claim = {
    metadata: { name: "data" },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: "standard",
      resources: { requests: { storage: "2Gi" } },
    },
  };

  // A short name is a Service of production. As a word in a text, it could mean anything.
  const aliases = standIn.hosts.filter((host) => !host.includes("."));
  const objects = [
    ...[...new Set([standIn.name, ...aliases])].map((name) => ({
      apiVersion: "v1",
      kind: "Service",
      metadata: { ...metadata, name },
      spec: { selector: labels, ports: [{ name: standIn.type, port }] },
    })),
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata,
      spec: {
        replicas: 1,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: pod },
        volumeClaimTemplates: [claim],
      },
    },
  ];
  return objects;
}

/** Leads the stand-in's hosts to its Service, in all objects and in the values of Secrets. */
function redirectHosts(standIn: StandIn, namespace: string, draft: Draft): void {
  const { name } = standIn;
  const hosts = standIn.hosts.filter((host) => host.includes("."));
  if (hosts.length === 0) return;
  const pattern = new RegExp(
    `(?<![-.\\w])(${hosts.map((host) => host.replaceAll(".", "\\.")).join("|")})(?![-\\w]|\\.\\w)`,
    "g",
  );
  const redirect = (text: string) =>
    text.replace(pattern, `${name}.${namespace}.svc.cluster.local`);

  replaceStrings(draft.objects, (text, path) =>
    path.some((field) => /^(value|args|command|data|stringData|externalName)$/.test(field))
      ? redirect(text)
      : text,
  );
  for (const { data = {} } of draft.list<Secret>("Secret")) {
    for (const [key, value] of Object.entries(data)) {
      const text = Buffer.from(value, "base64").toString();
      if (redirect(text) !== text) data[key] = toBase64(redirect(text));
    }
  }
}

/** Lets the application's pods reach the stand-ins, whatever their NetworkPolicies say. */
function admitStandIns(namespace: string, draft: Draft): void {
  const policies = draft.list<NetworkPolicy>("NetworkPolicy");
  if (policies.length === 0) return;
  for (const policy of policies) draft.report(ADMITTED, describeObject(policy));

  const podSelector = { matchExpressions: [{ key: STAND_IN_LABEL, operator: "Exists" }] };
  for (const { spec } of policies) {
    if (!spec || !(spec.policyTypes?.includes("Egress") ?? spec.egress?.length)) continue;
    spec.egress = [...(spec.egress ?? []), { to: [{ namespaceSelector: {}, podSelector }] }];
  }
  draft.objects.push({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name: "flotilla-stand-ins", namespace },
    spec: { podSelector, ingress: [{}] },
  } as NetworkPolicy);
}

/**
 * Must run last, so that no other step adapts the stand-ins.
 * @throws Error if the manifests already use the name of one, or a password is missing
 */
export function addStandIns(draft: Draft): void {
  const { standIns } = draft.config;
  const namespace = draft.listTemplates()[0]?.namespace;
  if (standIns.length === 0 || !namespace) return;

  for (const standIn of standIns) {
    if (standIn.type === "mysql" && standIn.user !== "root" && !standIn.password) {
      throw new Error(`standIns: the user ${standIn.user} of ${standIn.name} needs a password`);
    }
    const objects = createObjects(standIn, namespace);
    const taken = objects.find(({ kind = "", metadata }) =>
      draft.find(kind, namespace, metadata.name ?? ""),
    );
    if (taken) throw new Error(`standIns: the manifests already have the ${describeObject(taken)}`);

    redirectHosts(standIn, namespace, draft);
    draft.objects.push(...objects);
    draft.report(ADDED, `${standIn.name} (${[standIn.type, ...standIn.hosts].join(", ")})`);
  }
  admitStandIns(namespace, draft);
}
