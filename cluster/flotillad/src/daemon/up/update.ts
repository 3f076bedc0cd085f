import { join } from "node:path";
import {
  listCreatedAs,
  mergeDocuments,
  planChange,
  SpecError,
  validateSpec,
} from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Cluster } from "../../cluster/index.ts";
import {
  checkFlags,
  listNewMounts,
  type ParsedRequest,
  requireHostAccess,
} from "../../config/index.ts";
import { checkResources, type Driver, manifestWriter, thisHost } from "../../nodes/index.ts";
import { ensureRegistryBinary } from "../../registry/index.ts";
import type { UpDeps } from "./create.ts";
import { warnAboutHost } from "./preflight.ts";
import { rollOut } from "./rollout.ts";
import type { Startup } from "./wait.ts";

/**
 * Applies the changes of a repeated `flotilla up`.
 * @returns the names of the nodes to remove
 */
export async function updateSpec(
  cluster: Cluster,
  deps: UpDeps,
  { requested, steps, timeoutMs }: Startup & { requested: ParsedRequest },
): Promise<string[]> {
  const { layout } = cluster;
  const { spec, toRemove, flagged, refused, upgradeTo } = planChange(cluster, requested);
  if (upgradeTo) {
    throw new UsageError(
      `cluster "${spec.name}" has another release. Start it with the previous value of --upstream, and run: flotilla upgrade ${upgradeTo} --name ${spec.name}`,
    );
  }

  requireUneditedManifests(
    cluster,
    flagged,
    "these flags would have no effect. Set them in that file, or delete the file first",
  );
  rejectImmutableChanges(cluster, refused, deps.driver);
  validateSpec(spec);
  requireHostAccess("The cluster file", listNewMounts(spec.nodes, cluster.spec.nodes), {
    isAllowed: requested.allowHostAccess,
    steps,
  });
  checkResources({ spec, status: cluster.status }, thisHost(layout));

  const apiPort = mergeDocuments(requested).networking?.apiServerPort ?? spec.apiPort;
  if (apiPort !== spec.apiPort) {
    steps.info(`The API stays on port ${spec.apiPort}`);
  }
  await Promise.all([
    checkFlags(spec, deps.install, layout, cluster.spec),
    warnAboutHost(cluster, deps, steps),
  ]);
  if (spec.registryPort) {
    await ensureRegistryBinary(layout, deps, { noInstall: requested.noInstall, steps });
  }

  const joining = spec.nodes.length - cluster.spec.nodes.length;
  if (joining > 0) steps.info(`Adding ${joining} worker(s)`);
  await rollOut(cluster, spec, { clock: deps.clock, steps, timeoutMs });
  return toRemove;
}

/**
 * Checks that the user hasn't edited the manifests of these components.
 * @throws UsageError that ends with `consequence`
 */
export function requireUneditedManifests(
  { layout, spec }: Cluster,
  components: readonly string[],
  consequence: string,
): void {
  if (spec.blank) return;

  const edited = listCreatedAs(spec, "control-plane").flatMap(({ name }) => {
    const paths = layout.node(name);
    return components
      .map((component) => `${component}.yaml`)
      .filter((file) => manifestWriter(paths).isEdited(file))
      .map((file) => join(paths.manifests, file));
  });
  if (edited.length === 0) return;

  throw new UsageError(`${edited.join(", ")}: edited manually, so ${consequence}`);
}

function rejectImmutableChanges(
  cluster: Cluster,
  refused: readonly string[],
  driver: Driver,
): void {
  if (refused.length === 0) return;

  const { name } = cluster.spec;
  const remedy = driver.capabilities.managesNodes
    ? `Remove it first with: flotilla down --name ${name}`
    : "Undo the change, or delete this Compose project with its volume first";
  // With this error, the CLI exits with 2, which tells the image's entrypoint not to try again.
  throw new SpecError(`cluster "${name}" exists: ${refused.join("; ")}. ${remedy}`);
}
