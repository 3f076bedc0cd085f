import { availableParallelism, totalmem } from "node:os";
import { marshal, type Node } from "@flotilla/api";
import {
  CloudError,
  formatProviderId,
  type Instance,
  type NodeGroup,
  type Zone,
} from "@flotilla/cloud-api";
import type { Handlers } from "@flotilla/rpc";
import { bind, Code, RpcError, type ServiceBinding } from "@flotilla/rpc";
import {
  CloudProviderService,
  type ExternalGrpcNode,
  InstanceStatus_InstanceState,
  type Instance as Member,
} from "@flotilla/rpc/autoscaler";
import { INSTANCE_TYPES } from "./instance-types.ts";
import type { NodeGroups } from "./node-groups.ts";
import { emptiestZone } from "./zones.ts";

const CODES = {
  BadRequest: Code.INVALID_ARGUMENT,
  NotFound: Code.NOT_FOUND,
  Conflict: Code.FAILED_PRECONDITION,
} as const;
/** The error class for which upstream's autoscaler tries another group. */
const OTHER_ERROR = 99;

/** Returns the `externalgrpc` service through which cluster-autoscaler resizes the node groups. */
export function autoscalerService(groups: NodeGroups, zones: readonly Zone[]): ServiceBinding {
  const toProto = ({ id, min, max, target, type }: NodeGroup) => ({
    id,
    minSize: min,
    maxSize: max,
    debug: `${id}: ${target} instances of the type ${type}, ${min} to ${max} are possible`,
  });

  const findGroup = async (node: ExternalGrpcNode | undefined): Promise<NodeGroup | undefined> => {
    for (const group of groups.list()) {
      if ((await groups.members(group.id)).some((member) => isNodeOf(node, member))) return group;
    }
    return undefined;
  };

  const handlers = {
    nodeGroups: async () => ({ nodeGroups: groups.list().map(toProto) }),
    nodeGroupForNode: async ({ node }: { node: ExternalGrpcNode | undefined }) => {
      const group = await findGroup(node);
      return { nodeGroup: group ? toProto(group) : { id: "", minSize: 0, maxSize: 0, debug: "" } };
    },
    gpuLabel: async () => ({ label: "" }),
    getAvailableGpuTypes: async () => ({}),
    cleanup: async () => ({}),
    refresh: async () => ({}),
    nodeGroupTargetSize: async ({ id }: { id: string }) => ({ targetSize: groups.find(id).target }),
    nodeGroupIncreaseSize: async ({ id, delta }: { id: string; delta: number }) => {
      if (delta <= 0) {
        throw new CloudError("BadRequest", `delta must be greater than 0, and not ${delta}`);
      }
      await groups.setTarget(id, groups.find(id).target + delta);
      return {};
    },
    nodeGroupDecreaseTargetSize: async ({ id, delta }: { id: string; delta: number }) => {
      if (delta >= 0) {
        throw new CloudError("BadRequest", `delta must be less than 0, and not ${delta}`);
      }
      await groups.setTarget(id, groups.find(id).target + delta);
      return {};
    },
    nodeGroupDeleteNodes: async ({ id, nodes }: { id: string; nodes: ExternalGrpcNode[] }) => {
      const members = await groups.members(id);
      const ids = nodes.map(
        (node) => members.find((member) => isNodeOf(node, member))?.id ?? node.name,
      );
      await groups.removeMembers(id, ids);
      return {};
    },
    nodeGroupNodes: async ({ id }: { id: string }) => ({
      instances: await listMembers(groups, id),
    }),
    nodeGroupTemplateNodeInfo: async ({ id }: { id: string }) => {
      const zone = emptiestZone(zones, await groups.members(id));
      const node = templateNode(groups.find(id), zones.find((each) => each.id === zone)!);
      return { nodeBytes: Buffer.from(marshal("core/v1.Node", node)) };
    },
  } satisfies Handlers<typeof CloudProviderService>;

  return bind(CloudProviderService, withCodes(handlers));
}

/** Returns the instances of a group, including those being created. */
async function listMembers(groups: NodeGroups, id: string): Promise<Member[]> {
  const { target } = groups.find(id);
  const members = await groups.members(id);
  const running = members.map((member) => ({
    id: formatProviderId(member),
    status: { instanceState: InstanceStatus_InstanceState.instanceRunning, errorInfo: undefined },
  }));
  const why = groups.failures.get(id);
  const errorInfo = why
    ? { errorCode: "CreationFailed", errorMessage: why, instanceErrorClass: OTHER_ERROR }
    : undefined;
  // Upstream's autoscaler needs an ID even for instances that don't exist yet.
  const missing = Array.from({ length: Math.max(0, target - members.length) }, (_, i) => ({
    id: `${id}-being-created-${i}`,
    status: { instanceState: InstanceStatus_InstanceState.instanceCreating, errorInfo },
  }));
  return [...running, ...missing];
}

/** Maps cloud errors to gRPC status codes. */
// biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
function withCodes<H extends Record<string, (request: any) => Promise<unknown>>>(handlers: H): H {
  // biome-ignore lint/suspicious/noExplicitAny: stands for the messages of any method; unknown would break the variance
  const wrap = (handle: (request: any) => Promise<unknown>) => async (request: any) => {
    try {
      return await handle(request);
    } catch (error) {
      if (!(error instanceof CloudError)) throw error;
      throw new RpcError(
        CODES[error.code as keyof typeof CODES] ?? Code.INTERNAL,
        error.message,
        {},
        { cause: error },
      );
    }
  };
  return Object.fromEntries(
    Object.entries(handlers).map(([name, handle]) => [name, wrap(handle)]),
  ) as H;
}

/**
 * Reports whether a node runs on an instance. Names are compared if the node has just started and
 * has no providerID yet.
 */
const isNodeOf = (node: ExternalGrpcNode | undefined, instance: Instance): boolean =>
  node !== undefined &&
  (node.providerID ? node.providerID === formatProviderId(instance) : node.name === instance.name);

/** Returns the template for a group's next node. */
export function templateNode({ id, type }: NodeGroup, zone: Zone): Node {
  const host = {
    cpu: String(availableParallelism()),
    memory: `${Math.floor(totalmem() / 1024)}Ki`,
  };
  const capacity = { ...host, pods: "110", ...INSTANCE_TYPES[type] };
  const name = `${id}-template`;
  const labels = {
    "kubernetes.io/arch": process.arch === "x64" ? "amd64" : process.arch,
    "kubernetes.io/os": "linux",
    "kubernetes.io/hostname": name,
    "node-role.kubernetes.io/worker": "",
    "node.kubernetes.io/instance-type": type,
    "topology.kubernetes.io/region": zone.region,
    "topology.kubernetes.io/zone": zone.id,
  };
  const conditions = [
    { type: "Ready", status: "True" as const, reason: "KubeletReady", message: "" },
  ];
  return {
    metadata: { name, labels },
    spec: {},
    status: { capacity, allocatable: capacity, conditions },
  } as Node;
}
