import { basename, join } from "node:path";
import {
  type ClusterSpec,
  cloudAddress,
  NODE_PATHS,
  type NodeLayout,
  type NodeSpec,
  nodeDirs,
} from "@flotilla/cluster-spec";
import { cloudConfigFile } from "@flotilla/cluster-spec/manifests/index.ts";
import { createConfigFiles, createManifests } from "@flotilla/cluster-spec/phases/index.ts";
import type { ClusterCas, IssueEnv } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import { makeNodeDirectory, readNodeFile } from "@flotilla/supervisor";
import { parseDocument } from "yaml";
import { writeNodeCredentials } from "../certificates/index.ts";
import { ManifestWriter } from "./manifest-writer.ts";

export interface PrepareOptions {
  spec: ClusterSpec;
  node: NodeSpec;
  layout: NodeLayout;
  cas: ClusterCas;
  env: IssueEnv;
  /**
   * The cloud controller manager's token for the cloud API. It is empty if there is no cloud
   * provider.
   */
  cloudToken: string;
  /** The texts of the files in the kubelet's directory, by name. */
  kubeletFiles: Record<string, string>;
  /** Whether to rewrite manifests and certificates that the user has removed. */
  restore: boolean;
}

export const manifestWriter = (layout: NodeLayout): ManifestWriter =>
  new ManifestWriter(layout.manifests, join(layout.kubernetes, "manifests.json"));

export const kubeletConfigWriter = (layout: NodeLayout): ManifestWriter =>
  new ManifestWriter(layout.kubelet, join(layout.kubelet, "written.json"));

export interface PrepareResult {
  /**
   * Messages for the user about manifests that were edited or removed by hand and have been left as
   * they are.
   */
  kept: string[];
  /** Components whose manifest is new or has changed. The kubelet restarts these. */
  written: string[];
}

/**
 * Writes a node's directories, certificates, kubeconfigs, kubelet configuration and static pod
 * manifests, as `kubeadm init` and `kubeadm join` do.
 */
export function prepareNode(options: PrepareOptions): PrepareResult {
  const prepared: PrepareResult = { kept: [], written: [] };
  const { spec, node, layout, cas, env, restore } = options;

  for (const dir of nodeDirs(layout)) makeNodeDirectory(layout.root, dir);
  writeNodeCredentials(layout, { spec, node, cas, env }, { restore });
  for (const [name, text] of Object.entries(options.kubeletFiles)) {
    if (kubeletConfigWriter(layout).put(name, text, { restore: true }) !== "edited") continue;
    prepared.kept.push(
      `${node.name}: the kubelet's ${name} was edited and is left unchanged (${join(layout.kubelet, name)})`,
    );
  }

  if (node.role !== "control-plane") return prepared;
  for (const { path, text, mode } of createConfigFiles(spec)) {
    replaceFile(join(layout.root, path), text, mode);
  }
  if (spec.cloud) {
    replaceFile(
      cloudConfigFile(layout),
      `${JSON.stringify({ url: `http://${cloudAddress(spec)}`, token: options.cloudToken })}\n`,
      0o600,
    );
  }

  const writer = manifestWriter(layout);
  for (const { component, path, text } of createManifests(spec, node)) {
    const name = basename(path);
    switch (writer.put(name, text, { restore })) {
      case "edited":
        prepared.kept.push(
          `${node.name}: ${name} was edited and is left unchanged (${join(layout.manifests, name)})${yamlError(layout, name)}`,
        );
        break;
      case "removed":
        prepared.kept.push(
          `${node.name}: ${name} was removed and is not recreated; \`flotilla start ${node.name}\` writes it again`,
        );
        break;
      case "written":
        prepared.written.push(component);
    }
  }

  return prepared;
}

/**
 * Describes a syntax error in an edited manifest. The kubelet would only log it, leaving the user
 * waiting.
 */
function yamlError(layout: NodeLayout, name: string): string {
  const text = readNodeFile(layout.root, join(NODE_PATHS.manifests, name)) ?? "";
  const [syntaxError] = parseDocument(text).errors;
  return syntaxError
    ? `, though no kubelet can read it: ${syntaxError.message.split("\n")[0]}`
    : "";
}
