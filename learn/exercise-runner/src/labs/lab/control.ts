import type { ClusterPatch } from "@flotilla/cluster-spec";
import type { Observation } from "@flotilla/exercises/labs";
import type { Channel } from "@flotilla/rpc";
import {
  ControlService,
  type Image,
  LifecycleAction,
  type StatusReply,
} from "@flotilla/rpc/control";

/** The subset of flotillad's control API that labs use. */
export interface Control {
  status(): Promise<StatusReply>;
  /**
   * Returns the leader's identity as NODE_SUFFIX, or "" if there is no leader. For etcd, the suffix
   * is the Raft term.
   */
  leader(component: "etcd" | "kube-scheduler" | "kube-controller-manager"): Promise<string>;
  /** Returns active faults, injected with `flotilla chaos inject` or from the dashboard. */
  faults(): Promise<Required<Pick<Observation, "cuts" | "slowDisks">>>;
  /** Removes all faults. */
  heal(): Promise<void>;
  serviceUrl(namespace: string, name: string): Promise<string>;
  resume(target: string): Promise<void>;
  /** Starts a killed or stopped node and waits until it is ready. */
  start(node: string): Promise<void>;
  /** Patches the component flags, and waits until the components run with them. */
  changeFlags(patch: ClusterPatch["flags"]): Promise<void>;
  images(): Promise<Image[]>;
  addImage(image: Pick<Image, "name" | "cmd" | "env">, path: string): Promise<void>;
  /** Loads an image archive into the nodes' container runtimes. */
  loadImages(path: string): Promise<void>;
  close(): void;
}

const TIMEOUT_MS = 30_000;
const START_TIMEOUT_MS = 120_000;

/** Creates a control client on a channel to flotillad or to the playground's control server. */
export function createControlClient(channel: Channel): Control {
  const options = { timeoutMs: TIMEOUT_MS };

  return {
    status: () => channel.call(ControlService.status, {}, options),
    leader: async (component) =>
      (await channel.call(ControlService.leader, { component }, options)).identity,
    async faults() {
      const { faults } = await channel.call(ControlService.listFaults, {}, options);
      const kinds = faults.map(({ fault }) => fault?.kind).filter((kind) => kind !== undefined);

      return {
        cuts: kinds.flatMap((kind) =>
          kind.$case === "network" && kind.value.lossPermille === 1000 ? kind.value.flows : [],
        ),
        slowDisks: kinds
          .filter((kind) => kind.$case === "etcd")
          .filter(({ value }) => value.faults?.disk?.syncDelayMs)
          .map(({ value }) => value.node),
      };
    },
    async heal() {
      await channel.call(ControlService.heal, { ids: [] }, options);
    },
    serviceUrl: async (namespace, name) =>
      (await channel.call(ControlService.serviceUrl, { namespace, name, colocated: true }, options))
        .urls[0]!,
    async resume(target) {
      await channel.call(
        ControlService.runAction,
        { action: LifecycleAction.RESUME, target },
        options,
      );
    },
    async start(node) {
      for await (const _ of channel.replies(ControlService.start, {
        node,
        timeoutMs: START_TIMEOUT_MS,
      })) {
      } // the stream closes when the node is ready
    },
    async changeFlags(flags) {
      for await (const _ of channel.replies(ControlService.up, {
        cluster: { patch: JSON.stringify({ flags }) },
        timeoutMs: START_TIMEOUT_MS,
      })) {
      } // the stream closes when all components are running
    },
    images: async () => (await channel.call(ControlService.listImages, {}, options)).images,
    async addImage(image, path) {
      const withDefaults = {
        rootfs: "",
        entrypoint: [],
        workdir: "",
        id: "",
        digest: "",
        sizeBytes: 0,
        ...image,
      };
      await channel.call(ControlService.addImage, { image: withDefaults, path }, options);
    },
    async loadImages(path) {
      await channel.call(ControlService.loadImages, { path }, { timeoutMs: START_TIMEOUT_MS });
    },
    close: () => channel.close(),
  };
}
