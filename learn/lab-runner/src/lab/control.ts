import type { Observation } from "@flotilla/labs";
import type { Channel } from "@flotilla/rpc";
import { ActRequest_Action, ClusterConfig, ControlService, type FlagChange, type Image, type StatusReply } from "@flotilla/rpc/control";

/** What a lab asks of the cluster's flotillad. */
export interface Control {
  status(): Promise<StatusReply>;
  /** The machine of the leader, "_", and a part that differs each time: for the store, that is the term. "" if nobody leads. */
  leader(component: "etcd" | "kube-scheduler" | "kube-controller-manager"): Promise<string>;
  /** What somebody broke with `flotilla chaos inject` or on the live page. */
  faults(): Promise<Required<Pick<Observation, "cuts" | "slowDisks">>>;
  /** Ends all faults. */
  heal(): Promise<void>;
  serviceUrl(namespace: string, name: string): Promise<string>;
  resume(target: string): Promise<void>;
  /** Starts a machine that was killed or stopped, and waits until it is ready. */
  start(machine: string): Promise<void>;
  /** Sets flags of the cluster's components, and waits until they run with them. */
  changeFlags(changes: readonly FlagChange[]): Promise<void>;
  images(): Promise<Image[]>;
  addImage(image: Pick<Image, "name" | "cmd" | "env">, path: string): Promise<void>;
  /** Loads an archive of images into the machines' container runtimes. */
  loadImages(path: string): Promise<void>;
  close(): void;
}

const TIMEOUT_MS = 30_000;
const START_TIMEOUT_MS = 120_000;
/** In place of a number of workers, this value means that the number stays as it is. */
const UNCHANGED = -1;

/** @param channel leads to flotillad, or to what stands for it in a browser */
export function controlOver(channel: Channel): Control {
  const options = { timeout_ms: TIMEOUT_MS };
  return {
    status: () => channel.call(ControlService.status, {}, options),
    leader: async (component) => (await channel.call(ControlService.leader, { component }, options)).identity,
    async faults() {
      const { faults } = await channel.call(ControlService.listFaults, {}, options);
      const kinds = faults.flatMap(({ fault }) => fault?.kind ?? []);
      return {
        cuts: kinds.flatMap((kind) => (kind.$case === "network" && kind.value.lossPermille === 1000 ? kind.value.flows : [])),
        slowDisks: kinds.flatMap((kind) => (kind.$case === "store" && kind.value.faults?.disk?.syncDelayMs ? [kind.value.machine] : [])),
      };
    },
    async heal() {
      await channel.call(ControlService.heal, { ids: [] }, options);
    },
    serviceUrl: async (namespace, name) =>
      (await channel.call(ControlService.serviceUrl, { namespace, name, beside: true }, options)).urls[0]!,
    async resume(target) {
      await channel.call(ControlService.act, { action: ActRequest_Action.RESUME, target }, options);
    },
    async start(machine) {
      for await (const _ of channel.replies(ControlService.start, { machine, timeoutMs: START_TIMEOUT_MS })); // ends when the machine is ready
    },
    async changeFlags(flags) {
      const config = ClusterConfig.create({ workers: UNCHANGED, flags: [...flags] });
      for await (const _ of channel.replies(ControlService.up, { config, timeoutMs: START_TIMEOUT_MS })); // ends when all of them run
    },
    images: async () => (await channel.call(ControlService.listImages, {}, options)).images,
    async addImage(image, path) {
      const whole = { rootfs: "", entrypoint: [], workdir: "", id: "", digest: "", sizeBytes: 0, ...image };
      await channel.call(ControlService.addImage, { image: whole, path }, options);
    },
    async loadImages(path) {
      await channel.call(ControlService.loadImages, { path }, { timeout_ms: START_TIMEOUT_MS });
    },
    close: () => channel.close(),
  };
}
