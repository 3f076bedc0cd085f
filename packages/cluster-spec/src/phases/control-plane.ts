// kubeadm's phases `control-plane` and `etcd`: the static pods, and their configuration files.

import { join } from "node:path";
import { AUDIT_POLICY, auditPolicyFile } from "../manifests/audit.ts";
import { componentImage } from "../manifests/component-images.ts";
import { controlPlanePods } from "../manifests/control-plane.ts";
import { staticPodManifest } from "../manifests/static-pod.ts";
import { componentVolumes } from "../manifests/volumes.ts";
import { NODE_PATHS } from "../node-paths.ts";
import type { ClusterSpec, NodeSpec } from "../spec.ts";
import { nodeTracing, tracingConfiguration, tracingFile } from "../tracing.ts";
import { type NodeFile, PUBLIC_MODE, SECRET_MODE } from "./phase.ts";

interface Manifest extends NodeFile {
  component: string;
}

/** Creates the static pod manifests of a control plane node. */
export function createManifests(spec: ClusterSpec, node: NodeSpec): Manifest[] {
  return controlPlanePods(spec, node, NODE_PATHS).map((pod) => {
    const { component } = pod;
    const image = componentImage(component, spec, node.name);
    return {
      component,
      path: join(NODE_PATHS.manifests, `${component}.yaml`),
      text: staticPodManifest(pod, image, componentVolumes(spec, component)),
      mode: SECRET_MODE,
    };
  });
}

/** Creates the audit policy and the tracing configuration, if the static pods read them. */
export function createConfigFiles(spec: ClusterSpec): NodeFile[] {
  const files: NodeFile[] = [];
  if (!spec.multiHost) {
    files.push({ path: auditPolicyFile(NODE_PATHS), text: AUDIT_POLICY, mode: PUBLIC_MODE });
  }

  const tracing = nodeTracing(spec);
  if (tracing) {
    const text = tracingConfiguration(tracing);
    files.push({ path: tracingFile(NODE_PATHS), text, mode: PUBLIC_MODE });
  }
  return files;
}
