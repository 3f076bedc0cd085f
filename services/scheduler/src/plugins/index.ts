import {
  interPodAffinity,
  nodeAffinity,
  nodePorts,
  nodeUnschedulable,
  nodeVolumeLimits,
  podTopologySpread,
  taintToleration,
  volumeBinding,
  volumeRestrictions,
  volumeZone,
} from "@flotilla/api/scheduling/index.ts";
import type { Plugin } from "../plugin.ts";
import { dynamicResources } from "./dynamic-resources.ts";
import { imageLocality } from "./image-locality.ts";
import { nodeDeclaredFeatures } from "./node-declared-features.ts";
import { nodeName } from "./node-name.ts";
import { balancedAllocation, nodeResourcesFit } from "./node-resources.ts";

/**
 * The default plugins with upstream's order and weights. For each node, the filters run in this
 * order until one rejects it. The scores are multiplied by the weights and added up.
 */
export const DEFAULT_PLUGINS: readonly { plugin: Plugin; weight: number }[] = [
  { plugin: nodeUnschedulable, weight: 0 },
  { plugin: nodeName, weight: 0 },
  { plugin: taintToleration, weight: 3 },
  { plugin: nodeAffinity, weight: 2 },
  { plugin: nodePorts, weight: 0 },
  { plugin: nodeResourcesFit, weight: 1 },
  { plugin: volumeRestrictions, weight: 0 },
  { plugin: nodeVolumeLimits, weight: 0 },
  { plugin: volumeBinding, weight: 0 },
  { plugin: volumeZone, weight: 0 },
  { plugin: podTopologySpread, weight: 2 },
  { plugin: interPodAffinity, weight: 2 },
  { plugin: dynamicResources, weight: 2 },
  { plugin: balancedAllocation, weight: 1 },
  { plugin: imageLocality, weight: 1 },
  { plugin: nodeDeclaredFeatures, weight: 0 },
];
