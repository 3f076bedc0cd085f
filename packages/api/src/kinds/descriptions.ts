/**
 * The descriptions shown by `kubectl explain`, one string per group. A line "Type: …" describes a type, and the lines "  field: …" below it
 * describe its fields. "Type = Other: …" inherits the field descriptions of Other.
 */
import admissionregistration from "./admissionregistration/descriptions.ts";
import apiextensions from "./apiextensions/descriptions.ts";
import apiregistration from "./apiregistration/descriptions.ts";
import apps from "./apps/descriptions.ts";
import authentication from "./authentication/descriptions.ts";
import authorization from "./authorization/descriptions.ts";
import autoscaling from "./autoscaling/descriptions.ts";
import batch from "./batch/descriptions.ts";
import certificates from "./certificates/descriptions.ts";
import coordination from "./coordination/descriptions.ts";
import core from "./core/descriptions.ts";
import pod from "./core/pod/descriptions.ts";
import container from "./core/pod-spec/container-descriptions.ts";
import volume from "./core/pod-spec/volume-descriptions.ts";
import discovery from "./discovery/descriptions.ts";
import events from "./events/descriptions.ts";
import flowcontrol from "./flowcontrol/descriptions.ts";
import metrics from "./metrics/descriptions.ts";
import networking from "./networking/descriptions.ts";
import node from "./node/descriptions.ts";
import policy from "./policy/descriptions.ts";
import rbac from "./rbac/descriptions.ts";
import resource from "./resource/descriptions.ts";
import scheduling from "./scheduling/descriptions.ts";
import storage from "./storage/descriptions.ts";

export const DESCRIPTIONS: Readonly<Record<string, string>> = {
  admissionregistration,
  apiextensions,
  apiregistration,
  apps,
  authentication,
  authorization,
  autoscaling,
  batch,
  certificates,
  coordination,
  core: core + pod + container + volume,
  discovery,
  events,
  flowcontrol,
  metrics,
  networking,
  node,
  policy,
  rbac,
  resource,
  scheduling,
  storage,
};
