// export.json, which describes an exported snapshot.

import { readConfigFile } from "@flotilla/api/custom/config-file.ts";
import { choice, list, object } from "@flotilla/api/custom/schema-parts.ts";
import { tryParseYaml } from "@flotilla/api/yaml-file.ts";
import {
  type ClusterSpec,
  getResources,
  type NodeSpec,
  pickExported,
  toDocument,
} from "@flotilla/cluster-spec";
import type { ProcessImage } from "@flotilla/cri/images.ts";
import { requireStateFormat } from "@flotilla/process/state-format.ts";
import { DESCRIPTION } from "./archive/format.ts";
import { SNAPSHOT_NAME } from "./store.ts";

export type ImageSettings = Pick<
  ProcessImage,
  "name" | "entrypoint" | "cmd" | "env" | "workdir" | "user" | "stopSignal" | "volumes"
>;

export interface ExportFile {
  apiVersion: "flotilla.dev/v1alpha1";
  kind: "Snapshot";
  /** The `STATE_FORMAT` of the version of Flotilla that has exported the snapshot. */
  format: number;
  name: string;
  createdMs: number;
  /** The text of a cluster file. */
  cluster: string;
  chaos: boolean;
  /** The addresses of the original's nodes, which are also in their files. */
  origin: { nodes: { name: string; address: string }[] };
  /** The settings of the exported images, in the order of their directories. */
  images: ImageSettings[];
  /** Whether a clone denies access to the host even if the file is trusted. */
  deniesHostAccess?: boolean | undefined;
}

const text = { type: "string" };
const required = (properties: Parameters<typeof object>[0]) =>
  object(properties, Object.keys(properties));

const REQUIRED_FIELDS = {
  apiVersion: choice("flotilla.dev/v1alpha1"),
  kind: choice("Snapshot"),
  format: { type: "integer" },
  name: { type: "string", pattern: SNAPSHOT_NAME.source },
  createdMs: { type: "integer", minimum: 0, maximum: 1e13 },
  cluster: text,
  chaos: { type: "boolean" },
  origin: required({
    nodes: list(
      required({
        name: text,
        address: { type: "string", pattern: "^([0-9]{1,3}[.]){3}[0-9]{1,3}$" },
      }),
    ),
  }),
  images: list(
    required({
      name: { type: "string", pattern: "^[a-zA-Z0-9][-._a-zA-Z0-9/:@]{0,200}$" },
      entrypoint: list(text),
      cmd: list(text),
      env: list(text),
      workdir: text,
      user: text,
      stopSignal: text,
      volumes: list(text),
    }),
  ),
};

const SCHEMA = object(
  { ...REQUIRED_FIELDS, deniesHostAccess: { type: "boolean" } },
  Object.keys(REQUIRED_FIELDS),
);

/**
 * Parses and validates the text of export.json.
 * @throws StateFormatError, or ConfigFileError that lists every invalid field
 */
export function parseExportFile(json: string): ExportFile {
  // Another format has other fields, so it is checked before the schema.
  const header = tryParseYaml(json) as Partial<ExportFile> | undefined;
  if (header?.kind === "Snapshot") {
    requireStateFormat(header.format, {
      subject: "the snapshot",
      remedy: "create a new cluster without --from",
    });
  }
  return readConfigFile<ExportFile>(json, SCHEMA, DESCRIPTION);
}

export function imageSettings({
  name,
  entrypoint,
  cmd,
  env,
  workdir,
  user,
  stopSignal = "",
  volumes = [],
}: ImageSettings): ImageSettings {
  return { name, entrypoint, cmd, env, workdir, user, stopSignal, volumes };
}

/**
 * Returns a cluster file for a cluster like this one. It has no ports and no node subnet, which a
 * clone takes from its own host.
 */
export function formatClusterFile(spec: ClusterSpec): string {
  return JSON.stringify({
    apiVersion: "flotilla.dev/v1alpha1",
    kind: "Cluster",
    ...pickExported(toDocument(spec)),
    nodes: spec.nodes.map((node) => describeNode(spec, node)),
  });
}

function describeNode(spec: ClusterSpec, node: NodeSpec): object {
  const { name, role, labels, kubeletFlags, mounts, readOnlyMounts = [] } = node;
  const resources = getResources(spec, node);
  return {
    name,
    role,
    labels,
    kubeletFlags,
    taints: node.taints?.map((taint) => {
      const [pair = "", effect] = taint.split(":");
      const [key, value] = pair.split("=");
      return { key, value, effect };
    }),
    extraMounts:
      mounts &&
      Object.entries(mounts).map(([containerPath, hostPath]) => ({
        containerPath,
        hostPath,
        readOnly: readOnlyMounts.includes(containerPath),
      })),
    resources: Object.keys(resources).length > 0 ? resources : undefined,
  };
}
