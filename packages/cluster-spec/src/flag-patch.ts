// Converts the flags of `flotilla up` into a patch on the cluster's document.

import { endpointProblem } from "@flotilla/tracing/settings.ts";
import { DEFAULT_ZONES } from "./cloud.ts";
import type { ClusterPatch } from "./document.ts";
import { getFlagName, setField } from "./fields.ts";
import { CLUSTER_FIELDS, type ClusterFlags } from "./gen/fields.ts";
import { resolveSource } from "./releases.ts";
import { MAX_NODE_PORTS, SpecError } from "./spec.ts";

/**
 * The parsers of flag values, by syntax. Each parser returns the field's value, or null to remove
 * the field. It throws a SpecError that says what to write instead.
 */
const PARSERS = {
  componentFlags: parseComponentFlag,
  featureGates: parseFeatureGates,
  limit: (text: string) => (text === "no-limit" ? null : text),
  portRange: parsePortRange,
  proxyMode: parseProxyMode,
  registry: parseRegistry,
  release: (text: string) => resolveSource(text, "."),
  tracing: parseTracing,
  zones: parseZones,
};

export type FlagSyntax = keyof typeof PARSERS;

/**
 * Converts the flags of `flotilla up` into a patch of the cluster's document.
 * @throws SpecError that names the invalid flag
 */
export function createPatchFromFlags(flags: ClusterFlags): ClusterPatch {
  const patch = {};
  for (const { path, flagKey, syntax } of CLUSTER_FIELDS) {
    const value = flagKey && flags[flagKey as keyof ClusterFlags];
    // Compose passes an empty value if its variable isn't set.
    if (value === undefined || value === "") continue;

    setField(patch, path, syntax ? parseFlag(path, syntax, value) : value);
  }
  return patch;
}

function parseFlag(path: string, syntax: FlagSyntax, value: unknown): unknown {
  // The values of a repeated flag are merged.
  if (Array.isArray(value)) {
    return Object.assign({}, ...value.map((each) => parseFlag(path, syntax, each)));
  }

  // A flag whose optional value is left out is true.
  const text = value === true ? "on" : String(value);
  try {
    return PARSERS[syntax](text);
  } catch (error) {
    if (!(error instanceof SpecError)) throw error;
    throw new SpecError(`${getFlagName(path)} "${text}": ${error.message}`, { cause: error });
  }
}

/** Parses `name=value`, or `name-` to remove a flag, which is the syntax of kubectl label. */
function parseComponentFlag(text: string): Record<string, string | null> {
  const [, name, value] = /^(?:--)?([a-z][-a-z0-9]*?)(?:=(.*)|-)$/s.exec(text) ?? [];
  if (name === undefined) throw new SpecError("use name=value, or name- to unset a flag");
  return { [name]: value ?? null };
}

function parseFeatureGates(text: string): Record<string, boolean> {
  const gates: Record<string, boolean> = {};
  for (const pair of text.split(",")) {
    const [, name, value] = /^([A-Za-z0-9]+)=(true|false)$/.exec(pair) ?? [];
    if (name === undefined) throw new SpecError("use Name=true,Other=false");
    gates[name] = value === "true";
  }
  return gates;
}

const isPort = (port: number): boolean => port >= 1 && port <= 65535;

/** Parses a range in the syntax of Docker's port ranges. */
function parsePortRange(text: string): number[] {
  if (text === "off") return [];

  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  const first = Number(from);
  const last = Number(to);
  if (!isPort(first) || !isPort(last) || last < first || last - first >= MAX_NODE_PORTS) {
    throw new SpecError(
      `use a port, a range of up to ${MAX_NODE_PORTS} ports such as 30080-30082, or off`,
    );
  }

  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

function parseProxyMode(text: string): string {
  if (text !== "userspace" && text !== "nftables") throw new SpecError("use userspace or nftables");
  return text;
}

function parseRegistry(text: string): { port?: number } | null {
  if (text === "off") return null;
  if (text === "on") return {};

  if (!/^\d+$/.test(text) || !isPort(Number(text))) {
    throw new SpecError("use a port from 1 to 65535, or off");
  }
  return { port: Number(text) };
}

function parseTracing(text: string): { endpoint?: string } | null {
  if (text === "off") return null;
  if (text === "on") return {};

  const problem = endpointProblem(text);
  if (problem) {
    throw new SpecError(`the endpoint ${problem}. Use --tracing=off to turn tracing off`);
  }
  return { endpoint: text };
}

function parseZones(text: string): { zones: string[] } {
  return { zones: text === "on" ? DEFAULT_ZONES : text.split(",").map((zone) => zone.trim()) };
}
