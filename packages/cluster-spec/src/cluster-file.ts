// Parses and validates cluster files and patches. This module loads zod, so import it on demand.

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { ConfigFileError } from "@flotilla/api/custom/config-file.ts";
import { parseFile } from "@flotilla/api/custom/file-format.ts";
import { parseWithSchema } from "@flotilla/api/custom/zod.ts";
import { FieldErrors } from "@flotilla/api/field-error.ts";
import { validateLabels } from "@flotilla/api/meta/validate.ts";
import { labelValueErrors, qualifiedNameErrors } from "@flotilla/api/names.ts";
import { getIpFamily, type IpFamily } from "@flotilla/base";
import { endpointProblem } from "@flotilla/tracing/settings.ts";
import { formatQuantities } from "./build-nodes.ts";
import { getNetworkOptions } from "./choose-network.ts";
import { validateZones } from "./cloud.ts";
import { type ClusterPatch, type DesiredCluster, mergeDocuments } from "./document.ts";
import { getField, setField } from "./fields.ts";
import { COMPONENT_NAMES, COMPONENTS } from "./flags.ts";
import { validatePools } from "./hollow-pools.ts";
import { validateEgressRules } from "./isolation.ts";
import { fromKindFile, isKindFile } from "./kind-file.ts";
import {
  DEFAULT_NETWORK,
  ipv6NodeSubnet,
  ipv6RangesFor,
  type Ranges,
  rangeProblem,
} from "./network.ts";
import { resolveSource } from "./releases.ts";
import { quantityProblem, RESOURCE_NAMES } from "./resources.ts";
import {
  CLUSTER_FILE_SCHEMA,
  CLUSTER_SCHEMA,
  type ClusterDocument,
  type NodeDoc,
} from "./schema.ts";
import { SpecError } from "./spec.ts";

const FILE_DESCRIPTION = "the cluster file";
const PATCH_DESCRIPTION = "the cluster's options";
const PATCH_SCHEMA = CLUSTER_SCHEMA.omit({ nodes: true });

/** The host file system, for validating the paths in a cluster file. */
interface Host {
  dir: string;
  exists: (path: string) => boolean;
}

/**
 * Parses what a client has sent: the text of a cluster file, if any, and a merge patch in JSON.
 * @returns also the `notes` of `parseClusterFile`
 * @throws SpecError
 */
export function parseDesiredCluster(source: {
  file?: { text: string; dir: string };
  patch: string;
}): DesiredCluster & { notes: string[] } {
  const parsed = source.file && parseClusterFile(source.file.text, source.file.dir);
  const desired = { file: parsed?.document, patch: parsePatch(source.patch) };

  const errors = new FieldErrors();
  validateSettings(mergeDocuments(desired), errors);
  requireValid(PATCH_DESCRIPTION, errors);
  return { ...desired, notes: parsed?.notes ?? [] };
}

function parsePatch(json: string): ClusterPatch {
  let patch: ClusterPatch;
  try {
    patch = JSON.parse(json);
  } catch (error) {
    throw new SpecError(`${PATCH_DESCRIPTION} are not JSON`, { cause: error });
  }

  // Without its nulls, a patch is a document.
  const errors = new FieldErrors();
  parseWithSchema(PATCH_SCHEMA, mergeDocuments({ patch }), errors);
  requireValid(PATCH_DESCRIPTION, errors);

  expandShorthands(patch);
  return patch;
}

/**
 * Parses a cluster file in Flotilla's or kind's format. Relative host paths are resolved against
 * `dir`. `notes` tell the user which settings of a kind file were replaced or have no effect.
 * @throws SpecError listing every invalid field with its path
 */
export function parseClusterFile(
  text: string,
  dir: string,
  exists: (path: string) => boolean = existsSync,
): { document: ClusterDocument; notes: string[] } {
  try {
    const { text: native, notes } = isKindFile(text)
      ? fromKindFile(text, FILE_DESCRIPTION)
      : { text, notes: [] };
    const file = parseFile(native, CLUSTER_FILE_SCHEMA, FILE_DESCRIPTION);
    const { kind: _kind, apiVersion: _apiVersion, ...document } = file;

    const errors = new FieldErrors();
    validateSettings(document, errors);
    validateFlags(document, errors);
    if (document.nodes) validateNodes(document.nodes, { dir, exists }, errors);
    requireValid(FILE_DESCRIPTION, errors);

    resolvePaths(document, dir);
    expandShorthands(document);
    return { document, notes };
  } catch (error) {
    throw error instanceof ConfigFileError ? new SpecError(error.message) : error;
  }
}

function requireValid(description: string, errors: FieldErrors): void {
  if (!errors.empty) throw new SpecError(new ConfigFileError(description, errors).message);
}

function resolvePaths(document: ClusterDocument, dir: string): void {
  if (document.upstream) document.upstream = resolveSource(document.upstream, dir);
  for (const { extraMounts = [] } of document.nodes ?? []) {
    for (const mount of extraMounts) mount.hostPath = resolve(dir, mount.hostPath);
  }
}

/** Replaces `featureGates` and `kubeProxyMode` with the flags that they stand for. */
function expandShorthands(document: ClusterPatch): void {
  const { networking, featureGates } = document;
  if (networking?.kubeProxyMode) {
    setField(document, "flags.kubeProxy.proxy-mode", networking.kubeProxyMode);
    delete networking.kubeProxyMode;
  }

  delete document.featureGates;
  const gates = Object.entries(featureGates ?? {}).map(([name, isOn]) => `${name}=${isOn}`);
  if (gates.length === 0) return;

  // etcd and the relay have no feature gates.
  for (const name of COMPONENT_NAMES.filter((each) => each !== "etcd" && each !== "relay")) {
    const path = `flags.${COMPONENTS[name].field}.feature-gates`;
    const ownGates = getField(document, path);
    setField(document, path, (ownGates ? [...gates, ownGates] : gates).join(","));
  }
}

/** Validates what the schema can't express, except for flags and nodes. */
function validateSettings(document: ClusterDocument, errors: FieldErrors): void {
  const { tracing, cloud, isolation, hollowNodePools = [] } = document;
  const problem = tracing?.endpoint && endpointProblem(tracing.endpoint);
  if (problem) errors.invalid("tracing.endpoint", tracing.endpoint, problem);

  if (cloud?.zones) validateZones(cloud.zones);
  if (isolation) validateEgressRules(isolation.allowedEgress);
  validateNetworking(document, errors);
  validatePools(hollowNodePools, errors);
}

/** The host bits that each CIDR needs: every node gets a /24 for its pods, or a /64 for IPv6. */
const BITS = {
  IPv4: { podSubnet: 8, serviceSubnet: 4 },
  IPv6: { podSubnet: 72, serviceSubnet: 4 },
} as const;

function validateNetworking(document: ClusterDocument, errors: FieldErrors): void {
  const specified = getNetworkOptions(document);
  const { ipFamily = "ipv4" } = specified;
  for (const field of ["serviceSubnet", "podSubnet"] as const) {
    for (const cidr of document.networking?.[field]?.split(",") ?? []) {
      const family = getIpFamily(cidr);
      if (ipFamily !== "dual" && ipFamily !== family.toLowerCase()) {
        errors.invalid(
          `networking.${field}`,
          cidr,
          `${family} ranges need ipFamily: dual or ${family.toLowerCase()}`,
        );
      }
    }
  }

  if (ipFamily === "ipv6") {
    validateRanges(
      "IPv6",
      { ...ipv6RangesFor(DEFAULT_NETWORK), ...specified },
      [ipv6NodeSubnet(DEFAULT_NETWORK.nodeSubnet)],
      errors,
    );
    return;
  }

  const ipv4 = { ...DEFAULT_NETWORK, ...specified };
  validateRanges("IPv4", ipv4, [ipv4.nodeSubnet], errors);
  if (ipFamily === "dual") {
    validateRanges("IPv6", { ...ipv6RangesFor(ipv4), ...specified.ipv6 }, [], errors);
  }
}

function validateRanges(
  family: IpFamily,
  ranges: Ranges,
  others: readonly string[],
  errors: FieldErrors,
): void {
  const { podSubnet, serviceSubnet } = BITS[family];
  const services = rangeProblem(ranges.serviceSubnet, serviceSubnet, others);
  if (services) errors.invalid("networking.serviceSubnet", ranges.serviceSubnet, services);
  const pods = rangeProblem(ranges.podSubnet, podSubnet, [
    ...others,
    ...(services ? [] : [ranges.serviceSubnet]),
  ]);
  if (pods) errors.invalid("networking.podSubnet", ranges.podSubnet, pods);
}

function validateFlags({ flags = {}, networking }: ClusterDocument, errors: FieldErrors): void {
  for (const { field, owned } of Object.values(COMPONENTS)) {
    validateFlagValues(flags[field] ?? {}, `flags.${field}`, owned, errors);
  }

  const mode = networking?.kubeProxyMode;
  if (mode && (flags["kubeProxy"]?.["proxy-mode"] ?? mode) !== mode) {
    errors.invalid("networking.kubeProxyMode", mode, "conflicts with flags.kubeProxy.proxy-mode");
  }
}

function validateFlagValues(
  values: Record<string, unknown>,
  path: string,
  owned: Record<string, string>,
  errors: FieldErrors,
): void {
  for (const [name, value] of Object.entries(values)) {
    const reason = Object.hasOwn(owned, name) && owned[name];
    if (reason) {
      errors.forbidden(`${path}.${name}`, reason);
    } else if (value === null || typeof value === "object") {
      errors.typeInvalid(`${path}.${name}`, value, "must be a string, number or boolean");
    }
  }
}

function validateNodes(nodes: readonly NodeDoc[], host: Host, errors: FieldErrors): void {
  const names = new Set<string>();
  const hostPorts = new Set<string>();

  for (const [i, node] of nodes.entries()) {
    const path = `nodes[${i}]`;
    if (node.name && names.has(node.name)) errors.duplicate(`${path}.name`, node.name);
    if (node.name) names.add(node.name);
    for (const [k, { hostPort, protocol = "TCP" }] of (node.extraPortMappings ?? []).entries()) {
      if (hostPorts.has(`${hostPort}/${protocol}`)) {
        errors.duplicate(`${path}.extraPortMappings[${k}].hostPort`, hostPort);
      }
      hostPorts.add(`${hostPort}/${protocol}`);
    }
    validateNode(node, path, host, errors);
  }

  if (!nodes.some(({ role }) => role === "control-plane")) {
    errors.required("nodes", "one must have the role control-plane");
  }
}

function validateNode(node: NodeDoc, path: string, host: Host, errors: FieldErrors): void {
  const { role, labels, taints, extraMounts = [], kubeletFlags = {}, resources = {} } = node;

  validateLabels(labels, `${path}.labels`, errors);
  for (const [i, { key, value = "" }] of (taints ?? []).entries()) {
    errors.invalidEach(`${path}.taints[${i}].key`, key, qualifiedNameErrors(key));
    errors.invalidEach(`${path}.taints[${i}].value`, value, labelValueErrors(value));
  }
  for (const [i, { hostPath }] of extraMounts.entries()) {
    const absolute = resolve(host.dir, hostPath);
    if (!host.exists(absolute)) {
      errors.invalid(`${path}.extraMounts[${i}].hostPath`, hostPath, `there is no ${absolute}`);
    }
  }
  validateFlagValues(kubeletFlags, `${path}.kubeletFlags`, COMPONENTS.kubelet.owned, errors);

  const quantities = formatQuantities(resources);
  for (const name of RESOURCE_NAMES) {
    const amount = quantities[name];
    const problem = amount !== undefined && quantityProblem(name, amount, role);
    if (problem) errors.invalid(`${path}.resources.${name}`, resources[name], problem);
  }
}
