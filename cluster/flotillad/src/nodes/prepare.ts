import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type ClusterSpec, cloudAddress, type MachineLayout, type MachineSpec, machineFolders } from "@flotilla/cluster-spec";
import {
  AUDIT_POLICY,
  auditPolicyFile,
  cloudConfigFile,
  componentImage,
  controlPlanePods,
  staticPodManifest,
} from "@flotilla/cluster-spec/manifests/index.ts";
import type { ClusterAuthorities, IssueEnv } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import { parseDocument } from "yaml";
import { writeNodeCredentials } from "../certificates/index.ts";
import { OwnManifests } from "./manifest-writer.ts";

export interface Preparation {
  spec: ClusterSpec;
  machine: MachineSpec;
  layout: MachineLayout;
  /** Folders with the node binary and the components' bundles. Components must be able to read them. */
  installFolders: readonly string[];
  authorities: ClusterAuthorities;
  env: IssueEnv;
  /** With which the cloud's controller manager may use the cloud. Empty: there is none. */
  cloudToken: string;
  /** Whether to write a manifest again that somebody has removed. */
  restore: boolean;
}

export const ownManifests = (layout: MachineLayout): OwnManifests =>
  new OwnManifests(layout.manifests, join(layout.kubernetes, "manifests.json"));

export interface Prepared {
  /** Messages for the user about manifests that were edited or removed by hand and have been left as they are. */
  kept: string[];
  /** Components whose manifest is new or has changed. The kubelet restarts these. */
  written: string[];
}

/** Writes a machine's folders, certificates, kubeconfigs and static pods, as `kubeadm init` and `kubeadm join` do. */
export function prepareMachine(preparation: Preparation): Prepared {
  const prepared: Prepared = { kept: [], written: [] };
  const { spec, machine, layout, authorities, env, restore, installFolders } = preparation;
  for (const folder of machineFolders(layout)) mkdirSync(folder, { recursive: true });
  writeNodeCredentials({ spec, machine, layout, authorities, env });
  if (machine.role !== "control-plane") return prepared;
  replaceFile(auditPolicyFile(layout), AUDIT_POLICY);
  if (spec.cloud)
    replaceFile(
      cloudConfigFile(layout),
      `${JSON.stringify({ url: `http://${cloudAddress(spec)}`, token: preparation.cloudToken })}\n`,
      0o600,
    );
  const own = ownManifests(layout);
  for (const pod of controlPlanePods(spec, machine, layout)) {
    const name = `${pod.component}.yaml`;
    const text = staticPodManifest(pod, componentImage(pod.component, spec), machineVolumes(machine, layout, installFolders));
    switch (own.put(name, text, restore)) {
      case "edited":
        prepared.kept.push(
          `${machine.name}: ${name} was edited and is left unchanged (${join(layout.manifests, name)})${yamlFault(layout, name)}`,
        );
        break;
      case "removed":
        prepared.kept.push(`${machine.name}: ${name} was removed and is not recreated; \`flotilla start ${machine.name}\` writes it again`);
        break;
      case "written":
        prepared.written.push(pod.component);
    }
  }
  return prepared;
}

/** Describes a syntax error in an edited manifest. The kubelet would only log it, and the user would wait in vain. */
function yamlFault(layout: MachineLayout, name: string): string {
  const [fault] = parseDocument(readFileSync(join(layout.manifests, name), "utf8")).errors;
  return fault ? `, though no kubelet can read it: ${fault.message.split("\n")[0]}` : "";
}

/**
 * Folders to mount into those components that read files of the user (policies, keys, configurations), if the machine has
 * extra mounts. With mounts a component gets a root file system of its own, so its own program and its machine's folder
 * must be mounted as well.
 */
function machineVolumes(machine: MachineSpec, layout: MachineLayout, installFolders: readonly string[]): string[] {
  const mounts = Object.entries(machine.mounts ?? {}).filter(([path, hostPath]) => path !== hostPath);
  return mounts.length === 0 ? [] : [...new Set([layout.root, ...installFolders]), ...mounts.map(([path]) => path)];
}
