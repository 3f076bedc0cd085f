import type {
  ConfigMap,
  KubeObject,
  LimitRange,
  Namespace,
  ResourceQuota,
  Secret,
  ServiceAccount,
} from "@flotilla/api";
import { fromBase64 } from "@flotilla/base";
import { describer } from "./describer.ts";
import { type Description, longTime } from "./description.ts";
import { names } from "./workloads.ts";

const sorted = (values: Readonly<Record<string, string>> | undefined): [string, string][] =>
  Object.entries(values ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));

export function head(out: Description, object: KubeObject): void {
  names(out, object);
  out.labels("Labels", object.metadata.labels);
  out.annotations("Annotations", object.metadata.annotations);
}

export const configMap = describer<ConfigMap>({
  kind: "ConfigMap",
  describe(object, out) {
    head(out, object);
    for (const line of ["", "Data", "===="]) out.line(0, line);
    for (const [key, value] of sorted(object.data)) {
      for (const line of [`${key}:`, "----", value, ""]) out.line(0, line);
    }
    for (const line of ["", "BinaryData", "===="]) out.line(0, line);
    for (const [key, value] of sorted(object.binaryData)) {
      out.line(0, `${key}: ${fromBase64(value).length} bytes`);
    }
    out.line(0, "");
  },
});

export const secret = describer<Secret>({
  kind: "Secret",
  events: false,
  describe(object, out) {
    head(out, object);
    out.line(0, "");
    out.line(0, "Type:", object.type);
    for (const line of ["", "Data", "===="]) out.line(0, line);
    for (const [key, value] of sorted(object.data)) {
      const bytes = fromBase64(value);
      const shown = key === "token" && object.type === "kubernetes.io/service-account-token";
      out.line(0, `${key}:`, shown ? new TextDecoder().decode(bytes) : `${bytes.length} bytes`);
    }
  },
});

export const serviceAccount = describer<ServiceAccount>({
  kind: "ServiceAccount",
  describe(object, out) {
    head(out, object);
    const title = "Image pull secrets:";
    const secrets = (object.imagePullSecrets ?? []).map(({ name }) => name);
    for (const [at, name] of (secrets.length === 0 ? ["<none>"] : secrets).entries()) {
      out.line(0, at === 0 ? title : " ".repeat(title.length), name);
    }
  },
});

export const namespace = describer<Namespace>({
  kind: "Namespace",
  events: false,
  async describe({ metadata, status }, out, read) {
    out.line(0, "Name:", metadata.name);
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);
    out.line(0, "Status:", status?.phase);
    if (status?.conditions?.length) {
      out.line(0, "Conditions:");
      out.line(1, "Type", "Status", "LastTransitionTime", "Reason", "Message");
      out.line(1, "----", "------", "------------------", "------", "-------");
      for (const each of status.conditions) {
        out.line(
          1,
          each.type,
          each.status,
          longTime(each.lastTransitionTime),
          each.reason,
          each.message,
        );
      }
    }
    const path = `/api/v1/namespaces/${metadata.name}`;
    out.line(0, "");
    quotas(out, await read.list<ResourceQuota>(`${path}/resourcequotas`));
    out.line(0, "");
    ranges(out, await read.list<LimitRange>(`${path}/limitranges`));
  },
});

/** What the scopes of a quota mean. The texts are upstream's, since users compare them. */
const SCOPES: Record<string, string> = {
  Terminating:
    "Matches all pods that have an active deadline. These pods have a limited lifespan on a node before being actively terminated by the system.",
  NotTerminating:
    "Matches all pods that do not have an active deadline. These pods usually include long running pods whose container command is not expected to terminate.",
  BestEffort:
    "Matches all pods that do not have resource requirements set. These pods have a best effort quality of service.",
  NotBestEffort:
    "Matches all pods that have at least one resource requirement set. These pods have a burstable or guaranteed quality of service.",
};

function quotas(out: Description, all: readonly ResourceQuota[]): void {
  if (all.length === 0) return out.line(0, "No resource quota.");
  out.line(0, "Resource Quotas");
  for (const each of all) {
    out.line(1, "Name:", each.metadata.name);
    scopes(out, each, 1, "* ");
    out.line(1, "Resource", "Used", "Hard");
    out.line(1, "--------", "---", "---");
    for (const [name, hard] of sorted(each.status?.hard)) {
      out.line(1, name, each.status?.used?.[name] ?? "0", hard);
    }
  }
}

function scopes(out: Description, { spec }: ResourceQuota, level: number, bullet: string): void {
  const names = [...(spec?.scopes ?? [])].sort();
  if (names.length === 0) return;
  out.line(level, "Scopes:", names.join(", "));
  for (const name of names) if (SCOPES[name]) out.line(level, `${bullet}${SCOPES[name]}`);
}

export const resourceQuota = describer<ResourceQuota>({
  kind: "ResourceQuota",
  events: false,
  describe(object, out) {
    names(out, object);
    scopes(out, object, 0, " * ");
    out.line(0, "Resource", "Used", "Hard");
    out.line(0, "--------", "----", "----");
    for (const [name, hard] of sorted(object.status?.hard)) {
      out.line(0, name, object.status?.used?.[name] ?? "0", hard);
    }
  },
});

const COLUMNS = [
  "Type",
  "Resource",
  "Min",
  "Max",
  "Default Request",
  "Default Limit",
  "Max Limit/Request Ratio",
];
const LINES = [
  "----",
  "--------",
  "---",
  "---",
  "---------------",
  "-------------",
  "-----------------------",
];

function ranges(out: Description, all: readonly LimitRange[]): void {
  if (all.length === 0) return out.line(0, "No LimitRange resource.");
  out.line(0, "Resource Limits");
  for (const [first, ...rest] of [COLUMNS, LINES, ...all.flatMap(rangeRows)]) {
    out.line(0, ` ${first}`, ...rest);
  }
}

function rangeRows({ spec }: LimitRange): string[][] {
  return (spec?.limits ?? []).flatMap((limit) => {
    const {
      type,
      max = {},
      min = {},
      default: defaultLimit = {},
      defaultRequest = {},
      maxLimitRequestRatio = {},
    } = limit;
    const lists = [min, max, defaultRequest, defaultLimit, maxLimitRequestRatio];
    const resources = [...new Set(lists.flatMap((list) => Object.keys(list)))].sort();
    return resources.map((name) => [type, name, ...lists.map((list) => String(list[name] ?? "-"))]);
  });
}

export const limitRange = describer<LimitRange>({
  kind: "LimitRange",
  events: false,
  describe(object, out) {
    names(out, object);
    for (const row of [COLUMNS, LINES, ...rangeRows(object)]) out.line(0, ...row);
  },
});
