/**
 * The static pods of the control plane and the images of the components. Start with
 * `control-plane.ts`.
 */
export { auditPolicyFile, getAuditLog, HOLLOW_NODES_USER } from "./audit.ts";
export {
  ADDON_COMPONENTS,
  componentImage,
  getCommandsDir,
  isComponentImage,
  isUpstreamImage,
  registerComponentImages,
} from "./component-images.ts";
export {
  COMPONENT_ORDER,
  CONTROL_PLANE_COMPONENTS,
  cloudConfigFile,
  controlPlanePods,
} from "./control-plane.ts";
export { type HostPathVolume, type StaticPod, staticPodManifest } from "./static-pod.ts";
export { bundleScript, etcdctlScript } from "./tool-scripts.ts";
