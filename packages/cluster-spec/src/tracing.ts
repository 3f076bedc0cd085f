import { join } from "node:path";
import { joinHostPort } from "@flotilla/base";
import { MILLION, type TracingSettings } from "@flotilla/tracing/settings.ts";
import { stringify } from "yaml";
import type { ComponentName } from "./flags.ts";
import type { NodeLayout } from "./layout.ts";
import { getHostAddress, HOST_NAME } from "./network.ts";
import type { ClusterSpec } from "./spec.ts";

type TracedSpec = Pick<ClusterSpec, "tracing" | "network">;

/**
 * The default tracing settings. Unlike a single component, a cluster samples everything by default,
 * and sends it to the host.
 */
export const DEFAULT_TRACING: TracingSettings = {
  endpoint: `${HOST_NAME}:4317`,
  samplingRatePerMillion: MILLION,
};

/** The static pods that read `tracingFile`. */
export const READS_TRACING_FILE: readonly string[] = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
];

/**
 * Returns the path of a node's tracing configuration. It doesn't have the usual name tracing.yaml,
 * under which a user may have a file of their own.
 */
export const tracingFile = (layout: NodeLayout): string =>
  join(layout.kubernetes, "flotilla-tracing.yaml");

/**
 * Returns the settings for the components, or undefined if tracing is off. The host's name becomes
 * its address, which needs no DNS.
 */
export function nodeTracing({ tracing, network }: TracedSpec): TracingSettings | undefined {
  if (!tracing?.endpoint.startsWith(`${HOST_NAME}:`)) return tracing;
  return {
    ...tracing,
    endpoint: joinHostPort(getHostAddress(network), Number(tracing.endpoint.split(":")[1])),
  };
}

/** Returns the text of `tracingFile`. */
export const tracingConfiguration = (settings: TracingSettings): string =>
  stringify({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "TracingConfiguration",
    ...settings,
  });

/** Returns the flags that turn on a component's tracing, or none if the cluster's is off. */
export function tracingArgs(
  spec: TracedSpec,
  component: ComponentName,
  layout: NodeLayout,
): string[] {
  const settings = nodeTracing(spec);
  if (!settings) return [];
  const { endpoint, samplingRatePerMillion } = settings;
  if (component === "kubelet") {
    return [`--tracing=endpoint=${endpoint},samplingRatePerMillion=${samplingRatePerMillion}`];
  }
  if (READS_TRACING_FILE.includes(component)) {
    return [`--tracing-config-file=${tracingFile(layout)}`];
  }
  // etcd begins no traces of its own.
  return component === "etcd"
    ? ["--enable-distributed-tracing=true", `--distributed-tracing-address=${endpoint}`]
    : [];
}
