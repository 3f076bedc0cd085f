import type { Backend } from "../backend.ts";
import { criErrors } from "../errors.ts";
import type { Runtime } from "./service.ts";

/**
 * Serves several runtime handlers as one. Each handler tracks its own sandboxes and containers, so
 * this is stateless. Calls that don't name a handler try the default one first, then the others.
 */
export function multiplex(backends: Backend[], defaultHandler: string): Runtime {
  const byName = new Map(backends.map((b) => [b.handler, b]));
  const known = [...byName.keys()];
  const named = (handler: string): Backend => {
    const backend = byName.get(handler || defaultHandler);
    if (!backend) throw criErrors.unknownHandler(handler, known);
    return backend;
  };
  const main = named(defaultHandler);
  const ordered = [main, ...backends.filter((b) => b !== main)];

  const lookups = [
    ...ordered.filter((b) => !b.isLookupExpensive),
    ...ordered.filter((b) => b.isLookupExpensive),
  ];
  /**
   * Returns the owning backend. The last one isn't queried, since it returns "not found" itself if
   * needed.
   */
  const find = async (owns: (b: Backend) => Promise<boolean>): Promise<Backend> => {
    for (const backend of lookups.slice(0, -1)) if (await owns(backend)) return backend;
    return lookups.at(-1) ?? main;
  };
  const ofSandbox = (id: string) => find((b) => b.ownsSandbox(id));
  const ofContainer = (id: string) => find((b) => b.ownsContainer(id));
  const each = async <T>(list: (b: Backend) => Promise<T[]>): Promise<T[]> =>
    (await Promise.all(ordered.map(list))).flat();
  /**
   * Returns the conditions of a backend. Each handler has a condition such as
   * ProcessLimitsEnforced. The default handler's is also reported as LimitsEnforced.
   */
  const readConditions = async (backend: Backend) => {
    const conditions = await backend.conditions();
    const limits =
      backend === main ? conditions.filter(({ type }) => type.endsWith("LimitsEnforced")) : [];
    return [
      ...conditions,
      ...limits.map((condition) => ({ ...condition, type: "LimitsEnforced" })),
    ];
  };

  /**
   * Finds an image that was registered manually with a non-default handler. Kubelets before 1.29
   * don't specify the handler, and such an image can't be pulled from a registry. Pulled images
   * don't count, because each handler pulls its own.
   */
  const findInOtherHandlers = async (image: string) => {
    for (const backend of ordered.slice(1)) {
      const found = await backend.imageStatus(image);
      if (found?.pinned) return { backend, found };
    }
    return undefined;
  };

  return {
    handler: defaultHandler,
    version: () => main.version(),
    features: main.features,
    handlers: [
      { name: "", features: main.handlerFeatures },
      ...ordered.map(({ handler, handlerFeatures }) => ({
        name: handler,
        features: handlerFeatures,
      })),
    ],
    conditions: async () => mergeConditions(await each(readConditions)),
    ownsSandbox: async (id) => (await ofSandbox(id)).ownsSandbox(id),
    ownsContainer: async (id) => (await ofContainer(id)).ownsContainer(id),

    runSandbox: async (config, handler) => named(handler).runSandbox(config),
    stopSandbox: async (id) => (await ofSandbox(id)).stopSandbox(id),
    removeSandbox: async (id) => (await ofSandbox(id)).removeSandbox(id),
    updateSandboxResources: async (id, resources) =>
      (await ofSandbox(id)).updateSandboxResources(id, resources),
    sandboxStatus: async (id, verbose) => (await ofSandbox(id)).sandboxStatus(id, verbose),
    listSandboxes: (filter) => each((b) => b.listSandboxes(filter)),

    createContainer: async (sandboxId, config, sandbox) =>
      (await ofSandbox(sandboxId)).createContainer(sandboxId, config, sandbox),
    startContainer: async (id) => (await ofContainer(id)).startContainer(id),
    stopContainer: async (id, timeoutSeconds) =>
      (await ofContainer(id)).stopContainer(id, timeoutSeconds),
    removeContainer: async (id) => (await ofContainer(id)).removeContainer(id),
    listContainers: (filter) => each((b) => b.listContainers(filter)),
    containerStatus: async (id, verbose) => (await ofContainer(id)).containerStatus(id, verbose),
    watch: (listener) => {
      const subscriptions = ordered.map((b) => b.watch(listener));
      return () => {
        for (const unsubscribe of subscriptions) unsubscribe();
      };
    },
    updateResources: async (id, resources) =>
      (await ofContainer(id)).updateResources(id, resources),
    reopenLog: async (id) => (await ofContainer(id)).reopenLog(id),
    containerStats: async (id) => (await ofContainer(id)).containerStats(id),
    listContainerStats: (filter) => each((b) => b.listContainerStats(filter)),
    execSync: async (id, command, timeoutSeconds) =>
      (await ofContainer(id)).execSync(id, command, timeoutSeconds),
    exec: async (id, options) => (await ofContainer(id)).exec(id, options),
    attach: async (id, options) => (await ofContainer(id)).attach(id, options),
    dial: async (id, port) => (await ofSandbox(id)).dial(id, port),

    listImages: (image) => each((b) => b.listImages(image)),
    imageStatus: async (image, handler) => {
      if (handler) return named(handler).imageStatus(image);
      return (await main.imageStatus(image)) ?? (await findInOtherHandlers(image))?.found;
    },
    pullImage: async (image, auth, handler, signal) => {
      if (handler) return named(handler).pullImage(image, auth, signal);
      return ((await findInOtherHandlers(image))?.backend ?? main).pullImage(image, auth, signal);
    },
    removeImage: async (image) => {
      for (const backend of ordered) {
        if (await backend.imageStatus(image)) await backend.removeImage(image);
      }
    },
    imageFsInfo: () => each((b) => b.imageFsInfo()),
    close: async () => {
      await Promise.all(ordered.map((b) => b.close()));
    },
  };
}

/**
 * Merges the conditions of all handlers. A condition is true only if it is true for every handler
 * that reports it.
 */
export function mergeConditions<C extends { type: string; status: boolean }>(conditions: C[]): C[] {
  const merged = new Map<string, C>();
  for (const condition of conditions) {
    const before = merged.get(condition.type);
    if (!before || (before.status && !condition.status)) merged.set(condition.type, condition);
  }
  return [...merged.values()];
}
