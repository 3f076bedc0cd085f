import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  scaleSubresource,
  statusSubresource,
} from "../../../define.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { semanticEqual } from "../../../schema/semantic-equal.ts";
import { immutable } from "../../../validation/common.ts";
import { defaultPodTemplate } from "../../core/pod-spec/defaults.ts";
import { workloadWarnings } from "../../core/pod-spec/warnings/index.ts";
import { templateColumns } from "../../core/workload/columns.ts";
import { podNameWarnings } from "../../core/workload/name-warnings.ts";
import { replicasScale } from "../../core/workload/scale.ts";
import { type Deployment, Deployments } from "../types.ts";
import { normalizeRollback } from "./rollback.ts";
import { validateDeployment, validateDeploymentStatus } from "./validation.ts";

export const deployments = defineResource(Deployments, {
  shortNames: ["deploy"],
  categories: ["all"],
  subresources: [
    scaleSubresource(),
    {
      ...statusSubresource<Deployment>("Deployment", { validateUpdate: validateDeploymentStatus }),
      fixedMetadata: ["labels"],
    },
  ],
  scale: replicasScale,
  table: [
    nameColumn(),
    column("Ready", ({ spec, status }) => `${status?.readyReplicas ?? 0}/${spec?.replicas ?? 0}`),
    column("Up-to-date", ({ status }) => status?.updatedReplicas ?? 0),
    column("Available", ({ status }) => status?.availableReplicas ?? 0),
    ageColumn(),
    ...templateColumns<Deployment>(),
  ],
  defaults(deployment) {
    normalizeRollback(deployment);
    const { spec } = deployment;
    if (!spec) return;
    spec.replicas ??= 1;
    spec.revisionHistoryLimit ??= 10;
    spec.progressDeadlineSeconds ??= 600;
    spec.strategy ??= {};
    spec.strategy.type ||= "RollingUpdate";
    if (spec.strategy.type === "RollingUpdate") {
      spec.strategy.rollingUpdate ??= {};
      spec.strategy.rollingUpdate.maxUnavailable ??= "25%";
      spec.strategy.rollingUpdate.maxSurge ??= "25%";
    }
    defaultPodTemplate(spec.template);
  },
  strategy: {
    tracksGeneration: true,
    specChanged: (deployment, old) =>
      !semanticEqual("apps/v1.DeploymentSpec", deployment.spec, old.spec) ||
      !jsonEqual(deployment.metadata.annotations, old.metadata.annotations),
    validate: validateDeployment,
    validateUpdate: (deployment, old, errors) =>
      immutable("spec.selector", deployment.spec?.selector, old.spec?.selector, errors),
    warnings: (deployment, old) => [
      ...podNameWarnings(deployment, old),
      ...workloadWarnings(deployment, old, deployment.spec?.template),
    ],
  },
});
