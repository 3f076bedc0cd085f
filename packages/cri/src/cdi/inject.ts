import { type ContainerConfig, Device, Mount } from "@flotilla/rpc/cri";
import { criErrors } from "../errors.ts";
import { type ContainerEdits, editsFor } from "./specs.ts";

/**
 * Where drivers write CDI specs. The second directory is for dynamic specs, which don't survive a
 * reboot.
 */
export const CDI_SPEC_DIRS = ["/etc/cdi", "/var/run/cdi"];

/**
 * Resolves a container's CDI devices into device nodes, mounts and environment variables, so
 * runtime handlers needn't know about CDI.
 * @throws CriError if a device is unknown or requires an unsupported feature
 */
export async function withCdiDevices(
  config: ContainerConfig,
  dirs: readonly string[],
): Promise<ContainerConfig> {
  if (config.CDIDevices.length === 0) return config;

  const names = config.CDIDevices.map(({ name }) => name);
  const edits = await editsFor(names, dirs);
  for (const edit of edits) rejectUnsupported(edit, names);

  const given = new Set(config.envs.map(({ key }) => key));
  const envs = edits
    .flatMap(({ env = [] }) => env.map(variable))
    .filter(({ key }) => !given.has(key));
  const devices = edits.flatMap(({ deviceNodes = [] }) =>
    deviceNodes.map(({ path, hostPath = path, permissions = "rwm" }) =>
      Device.create({ containerPath: path, hostPath, permissions }),
    ),
  );
  const mounts = edits.flatMap(({ mounts: list = [] }) =>
    list.map(({ hostPath, containerPath, options = [] }) =>
      Mount.create({ hostPath, containerPath, readonly: options.includes("ro") }),
    ),
  );

  return {
    ...config,
    CDIDevices: [],
    envs: [...config.envs, ...envs],
    devices: [...config.devices, ...devices],
    mounts: [...config.mounts, ...mounts],
  };
}

const variable = (text: string) => ({
  key: text.slice(0, text.indexOf("=")),
  value: text.slice(text.indexOf("=") + 1),
});

function rejectUnsupported(
  { hooks, intelRdt, netDevices, additionalGids, mounts = [] }: ContainerEdits,
  names: readonly string[],
): void {
  const special = mounts.find(
    ({ type }) => type !== undefined && type !== "" && type !== "bind" && type !== "none",
  );
  const needs = [
    hooks?.length && "OCI hooks",
    intelRdt && "Intel RDT",
    netDevices?.length && "network devices",
    additionalGids?.length && "additional groups",
    special && `mounts of the type ${special.type}`,
  ].filter(Boolean);
  if (needs.length > 0) {
    throw criErrors.unsupported(`the devices ${names.join(", ")} need ${needs.join(" and ")}`);
  }
}
