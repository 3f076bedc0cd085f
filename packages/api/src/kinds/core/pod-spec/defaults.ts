/** Defaults of pods and pod templates (upstream: pkg/apis/core/v1/defaults.go). */
import { dropAnnotations } from "../../../meta/annotations.ts";
import { recordDisabledField, sentDisabledFields } from "../../../schema/as-sent.ts";
import type { Container, PodSpec, PodTemplateSpec, Probe, Volume } from "../types.ts";
import { containerResources, isPodLevelResource } from "./resources.ts";
import { defaultVolumeSources } from "./volume-source-defaults.ts";

const DEFAULT_MODE = 0o644;
const TOKEN_EXPIRATION_SECONDS = 3600;

/**
 * Init containers used to be declared in these annotations. They are removed, so that an old
 * kubelet can't run unvalidated containers.
 */
const INIT_ANNOTATIONS = ["alpha", "beta"].flatMap((stage) =>
  ["init-containers", "init-container-statuses"].map(
    (name) => `pod.${stage}.kubernetes.io/${name}`,
  ),
);

/** Sets the defaults that pods and their templates share. */
export function defaultPodTemplate(template: PodTemplateSpec | undefined): void {
  dropAnnotations(template?.metadata, INIT_ANNOTATIONS);
  if (template?.spec) defaultPodSpec(template.spec);
}

export function defaultPodSpec(spec: PodSpec): void {
  spec.restartPolicy ||= "Always";
  spec.dnsPolicy ||= "ClusterFirst";
  spec.schedulerName ||= "default-scheduler";
  spec.terminationGracePeriodSeconds ??= 30;
  spec.securityContext ??= {};
  // serviceAccount is the deprecated name of serviceAccountName: both always have the same value.
  const account = spec.serviceAccountName || spec.serviceAccount;
  if (account) spec.serviceAccountName = spec.serviceAccount = account;
  for (const container of spec.containers ?? []) defaultContainer(container);
  for (const container of spec.initContainers ?? []) defaultContainer(container);
  for (const container of spec.ephemeralContainers ?? []) defaultContainer(container as Container);
  for (const volume of spec.volumes ?? []) defaultVolume(volume);
}

function defaultContainer(container: Container): void {
  container.imagePullPolicy ||= getDefaultPullPolicy(container.image);
  container.terminationMessagePath ||= "/dev/termination-log";
  container.terminationMessagePolicy ||= "File";
  for (const port of container.ports ?? []) port.protocol ||= "TCP";
  for (const { valueFrom } of container.env ?? []) {
    if (valueFrom?.fieldRef) valueFrom.fieldRef.apiVersion ||= "v1";
    if (valueFrom?.resourceFieldRef) valueFrom.resourceFieldRef.divisor ??= "0";
    if (valueFrom?.fileKeyRef) valueFrom.fileKeyRef.optional ??= false;
  }
  for (const probe of [container.livenessProbe, container.readinessProbe, container.startupProbe]) {
    if (probe) defaultProbe(probe);
  }
  const unused = container.lifecycle && sentDisabledFields(container.lifecycle);
  if (container.lifecycle && unused && Object.keys(container.lifecycle).length === 0) {
    // Drop a lifecycle whose only field is behind a disabled feature gate.
    recordDisabledField(container, "lifecycle", unused);
    delete container.lifecycle;
  }
  for (const handler of [container.lifecycle?.postStart, container.lifecycle?.preStop]) {
    if (handler?.httpGet) defaultHttpGet(handler.httpGet);
  }
}

const HOST = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?";
const COMPONENT = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*";
const DIGEST = "sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128}";
/**
 * An image reference: registry, path, tag and digest (distribution/reference). Upstream infers no
 * tag for anything else.
 */
const IMAGE = new RegExp(
  `^(?:(?:${HOST}(?:\\.${HOST})*|\\[[a-fA-F0-9:]+\\])(?::\\d+)?/)?${COMPONENT}(?:/${COMPONENT})*(?::\\w[\\w.-]{0,127})?(?:@(?:${DIGEST}))?$`,
);

const MAX_NAME = 255;

/**
 * Returns the default pull policy. An image with the tag "latest", or with no tag, is always
 * pulled, because that tag moves. A digest without a tag is immutable.
 */
function getDefaultPullPolicy(image = ""): "Always" | "IfNotPresent" {
  if (image.length > MAX_NAME || !IMAGE.test(image)) return "IfNotPresent";
  const [name = "", digest] = image.split("@");
  const [, tag] = name.slice(name.lastIndexOf("/") + 1).split(":");
  return tag === "latest" || (tag === undefined && digest === undefined)
    ? "Always"
    : "IfNotPresent";
}

function defaultProbe(probe: Probe): void {
  probe.timeoutSeconds ||= 1;
  probe.periodSeconds ||= 10;
  probe.successThreshold ||= 1;
  probe.failureThreshold ||= 3;
  if (probe.httpGet) defaultHttpGet(probe.httpGet);
  if (probe.grpc) probe.grpc.service ??= "";
}

function defaultHttpGet(action: { path?: string; scheme?: string }): void {
  action.path ||= "/";
  action.scheme ||= "HTTP";
}

function defaultVolume(volume: Volume): void {
  const { name: _, ...sources } = volume;
  if (Object.keys(sources).length === 0) volume.emptyDir = {};

  if (volume.secret) volume.secret.defaultMode ??= DEFAULT_MODE;
  if (volume.configMap) volume.configMap.defaultMode ??= DEFAULT_MODE;
  if (volume.downwardAPI) {
    volume.downwardAPI.defaultMode ??= DEFAULT_MODE;
    defaultDownwardItems(volume.downwardAPI.items);
  }

  // A template may leave out the reference, so that it can be filled in later. "Always" would be a
  // wrong guess then.
  if (volume.image) {
    volume.image.pullPolicy ||= volume.image.reference
      ? getDefaultPullPolicy(volume.image.reference)
      : "IfNotPresent";
  }

  if (volume.projected) {
    volume.projected.defaultMode ??= DEFAULT_MODE;
    for (const source of volume.projected.sources ?? []) {
      if (source.serviceAccountToken) {
        source.serviceAccountToken.expirationSeconds ??= TOKEN_EXPIRATION_SECONDS;
      }
      defaultDownwardItems(source.downwardAPI?.items);
    }
  }

  defaultVolumeSources(volume);
  if (volume.ephemeral?.volumeClaimTemplate) {
    volume.ephemeral.volumeClaimTemplate.spec.volumeMode ??= "Filesystem";
  }
}

interface DownwardItem {
  fieldRef?: { apiVersion?: string };
  resourceFieldRef?: { divisor?: string };
}

function defaultDownwardItems(items: DownwardItem[] | undefined): void {
  for (const { fieldRef, resourceFieldRef } of items ?? []) {
    if (fieldRef) fieldRef.apiVersion ||= "v1";
    if (resourceFieldRef) resourceFieldRef.divisor ??= "0";
  }
}

/**
 * Defaults pod-level resources. A missing request becomes the containers' aggregate request, or
 * else the pod's limit.
 */
function defaultPodResources(spec: PodSpec, resources: NonNullable<PodSpec["resources"]>): void {
  if (Object.keys({ ...resources.requests, ...resources.limits }).length === 0) return;
  // Huge pages that the pod requests itself don't get a limit from its containers.
  const pages = Object.entries(containerResources(spec, "limits")).filter(
    ([name]) => name.startsWith("hugepages-") && resources.requests?.[name] === undefined,
  );
  const limits = { ...Object.fromEntries(pages), ...resources.limits };
  if (Object.keys(limits).length === 0) return;
  resources.limits = limits;
  // Huge pages can't be overcommitted, so their request always equals the limit.
  const requested = Object.entries(containerResources(spec, "requests")).filter(
    ([name]) => name === "cpu" || name === "memory",
  );
  const limited = Object.entries(limits).filter(([name]) => isPodLevelResource(name));
  const requests = { ...Object.fromEntries([...limited, ...requested]), ...resources.requests };
  if (Object.keys(requests).length > 0) resources.requests = requests;
}

/**
 * Sets the defaults that pods have but templates don't: requests from limits, service links, and
 * host ports.
 */
export function defaultPodOnly(spec: PodSpec): void {
  for (const container of [...(spec.containers ?? []), ...(spec.initContainers ?? [])]) {
    const { resources } = container;
    if (!resources?.limits) continue;
    const requests = (resources.requests ??= {});
    for (const [name, limit] of Object.entries(resources.limits)) requests[name] ??= limit;
  }
  if (spec.resources) defaultPodResources(spec, spec.resources);
  spec.enableServiceLinks ??= true;
  if (!spec.hostNetwork) return;
  for (const container of [...(spec.containers ?? []), ...(spec.initContainers ?? [])]) {
    for (const port of container.ports ?? []) port.hostPort ||= port.containerPort;
  }
}
