import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type ClusterSpec, cloudAddress, type NodeLayout, type NodeSpec, nodeDirs } from "@flotilla/cluster-spec";
import {
  AUDIT_POLICY,
  auditPolicyFile,
  cloudConfigFile,
  componentImage,
  controlPlanePods,
  staticPodManifest,
} from "@flotilla/cluster-spec/manifests/index.ts";
import type { ClusterCas, IssueEnv } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import { parseDocument } from "yaml";
import { writeNodeCredentials } from "../certificates/index.ts";
import { ManifestWriter } from "./manifest-writer.ts";

export interface PrepareOptions {
  spec: ClusterSpec;
  node: NodeSpec;
  layout: NodeLayout;
  /** Directories with the Node.js binary and the components' bundles. Components must be able to read them. */
  installDirs: readonly string[];
  cas: ClusterCas;
  env: IssueEnv;
  /** The cloud controller manager's token for the cloud API. Empty: there is no cloud provider. */
  cloudToken: string;
  /** Whether to rewrite manifests that the user has removed. */
  restore: boolean;
}

export const manifestWriter = (layout: NodeLayout): ManifestWriter =>
  new ManifestWriter(layout.manifests, join(layout.kubernetes, "manifests.json"));

export interface PrepareResult {
  /** Messages for the user about manifests that were edited or removed by hand and have been left as they are. */
  kept: string[];
  /** Components whose manifest is new or has changed. The kubelet restarts these. */
  written: string[];
}

/** Writes a node's directories, certificates, kubeconfigs and static pod manifests, as `kubeadm init` and `kubeadm join` do. */
export function prepareNode(options: PrepareOptions): PrepareResult {
  const prepared: PrepareResult = { kept: [], written: [] };
  const { spec, node, layout, cas, env, restore, installDirs } = options;
  for (const dir of nodeDirs(layout)) mkdirSync(dir, { recursive: true });
  writeNodeCredentials({ spec, node, layout, cas, env });
  if (node.role !== "control-plane") return prepared;
  replaceFile(auditPolicyFile(layout), AUDIT_POLICY);
  if (spec.cloud)
    replaceFile(cloudConfigFile(layout), `${JSON.stringify({ url: `http://${cloudAddress(spec)}`, token: options.cloudToken })}\n`, 0o600);
  const writer = manifestWriter(layout);
  for (const pod of controlPlanePods(spec, node, layout)) {
    const name = `${pod.component}.yaml`;
    const text = staticPodManifest(pod, componentImage(pod.component, spec), nodeVolumes(node, layout, installDirs));
    switch (writer.put(name, text, restore)) {
      case "edited":
        prepared.kept.push(
          `${node.name}: ${name} was edited and is left unchanged (${join(layout.manifests, name)})${yamlError(layout, name)}`,
        );
        break;
      case "removed":
        prepared.kept.push(`${node.name}: ${name} was removed and is not recreated; \`flotilla start ${node.name}\` writes it again`);
        break;
      case "written":
        prepared.written.push(pod.component);
    }
  }
  return prepared;
}

/** Describes a syntax error in an edited manifest. The kubelet would only log it, leaving the user waiting. */
function yamlError(layout: NodeLayout, name: string): string {
  const [syntaxError] = parseDocument(readFileSync(join(layout.manifests, name), "utf8")).errors;
  return syntaxError ? `, though no kubelet can read it: ${syntaxError.message.split("\n")[0]}` : "";
}

/**
 * Returns the directories to mount into components that read user files (policies, keys, configuration), if the node has extra mounts. A
 * component with mounts gets its own root filesystem, so its binary and the node's directory must be mounted too.
 */
function nodeVolumes(node: NodeSpec, layout: NodeLayout, installDirs: readonly string[]): string[] {
  const mounts = Object.entries(node.mounts ?? {}).filter(([path, hostPath]) => path !== hostPath);
  return mounts.length === 0 ? [] : [...new Set([layout.root, ...installDirs]), ...mounts.map(([path]) => path)];
}
