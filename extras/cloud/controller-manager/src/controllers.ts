import type { CloudController } from "./context.ts";
import { startNodeController } from "./nodes/controller.ts";
import { startNodeLifecycleController } from "./nodes/lifecycle-controller.ts";
import { startRouteController } from "./routes/controller.ts";
import { startServiceController } from "./services/controller.ts";
import { startDiskAttacher } from "./volumes/attacher.ts";
import { startDiskProvisioner, startDiskRemover } from "./volumes/provisioner.ts";

/** All controllers, with upstream's names. */
export const CONTROLLERS: readonly CloudController[] = [
  { name: "cloud-node-controller", alias: "cloud-node", start: startNodeController },
  {
    name: "cloud-node-lifecycle-controller",
    alias: "cloud-node-lifecycle",
    start: startNodeLifecycleController,
  },
  { name: "service-lb-controller", alias: "service", start: startServiceController },
  { name: "node-route-controller", alias: "route", start: startRouteController },
  // In real clouds, the next three are part of the CSI driver.
  { name: "cloud-disk-provisioner", alias: "disk-provisioner", start: startDiskProvisioner },
  { name: "cloud-disk-remover", alias: "disk-remover", start: startDiskRemover },
  { name: "cloud-disk-attacher", alias: "disk-attacher", start: startDiskAttacher },
];

/**
 * Returns the controllers that `--controllers` selects: "*" stands for all, "foo" adds one, and
 * "-foo" removes one.
 * @throws Error if a name is unknown
 */
export function selectControllers(selection: readonly string[]): CloudController[] {
  const isNamed = ({ name, alias }: CloudController, text: string) =>
    text === name || text === alias;
  for (const text of selection) {
    if (text !== "*" && !CONTROLLERS.some((one) => isNamed(one, text.replace(/^-/, "")))) {
      throw new Error(`"${text}" is not in the list of known controllers`);
    }
  }
  return CONTROLLERS.filter((one) => {
    if (selection.some((text) => text.startsWith("-") && isNamed(one, text.slice(1)))) return false;
    return selection.some((text) => text === "*" || isNamed(one, text));
  });
}
