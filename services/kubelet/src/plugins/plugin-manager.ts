import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Clock, hasErrorCode, type Logger, sleep } from "@flotilla/base";
import { Channel } from "@flotilla/rpc";
import { type PluginInfo, RegistrationService } from "@flotilla/rpc/plugin-registration";
import { formatError } from "../errors.ts";
import { DirectoryWatcher } from "../files/directory-watcher.ts";

/**
 * The poll interval while a registration is failing, or a plugin may create its socket in a
 * subdirectory.
 */
const POLL_INTERVAL_MS = 1_000;
/** The resync interval otherwise. inotify reports new sockets immediately. */
const RESYNC_INTERVAL_MS = 60_000;
const CALL_TIMEOUT_MS = 10_000;
const MAX_RETRY_MS = 60_000;

/** Handles the registration of one type of plugin. */
export interface PluginHandler {
  /**
   * Called when a plugin has registered. Rejects with the reason if it can't be used.
   */
  onRegistered(name: string, socket: string, versions: readonly string[]): Promise<void>;
  onDeregistered(name: string): Promise<void>;
}

/**
 * Discovers plugins, such as CSI and DRA drivers. They register by creating a socket in
 * plugins_registry. Invariant: `onRegistered` and `onDeregistered` alternate for each plugin,
 * except that a new instance may register before the old one has deregistered.
 */
export class PluginManager {
  private readonly deps: { clock: Clock; log: Logger };
  private readonly dir: string;
  /** The plugin handlers, by the name that plugins give as their type. */
  private readonly types: Readonly<Record<string, PluginHandler>>;
  /**
   * The plugins by socket. Of several instances of a plugin, the one that registered last is used.
   */
  private readonly sockets = new Map<string, { type: string; name: string }>();
  private hasSubdirectories = false;
  private readonly failed = new Map<string, { tries: number; retryAtMs: number }>();

  constructor(deps: PluginManager["deps"], dir: string, types: PluginManager["types"]) {
    this.deps = deps;
    this.dir = dir;
    this.types = types;
  }

  async run(signal: AbortSignal): Promise<void> {
    mkdirSync(this.dir, { recursive: true }); // as upstream, which drivers rely on
    const changes = new DirectoryWatcher(this.dir);
    while (!signal.aborted) {
      const changed = changes.next();
      await this.reconcile();
      const isQuiet = this.failed.size === 0 && !this.hasSubdirectories;
      await sleep(
        this.deps.clock,
        isQuiet ? RESYNC_INTERVAL_MS : POLL_INTERVAL_MS,
        changed,
        signal,
      );
    }
    changes.close();
  }

  async reconcile(): Promise<void> {
    let found: ReturnType<typeof listSockets>;
    try {
      found = listSockets(this.dir);
    } catch (error) {
      // The plugins stay registered, since this error doesn't imply that they have exited.
      return this.deps.log.warn("could not list plugin sockets", { error: formatError(error) });
    }
    const { sockets: existing, hasSubdirectories } = found;
    this.hasSubdirectories = hasSubdirectories;
    for (const socket of existing) if (!this.sockets.has(socket)) await this.registerPlugin(socket);
    for (const socket of this.sockets.keys()) {
      if (!existing.has(socket)) await this.deregisterPlugin(socket);
    }
    for (const socket of this.failed.keys()) if (!existing.has(socket)) this.failed.delete(socket);
  }

  private async registerPlugin(socket: string): Promise<void> {
    const { clock, log } = this.deps;
    const before = this.failed.get(socket);
    if (before && clock.monotonic() < before.retryAtMs) return;

    const channel = new Channel(`unix://${socket}`, { clock });
    const limit = { timeoutMs: CALL_TIMEOUT_MS };

    try {
      const info = await channel.call(RegistrationService.getInfo, {}, limit);
      const error = await this.register(socket, info).then(() => "", formatError);
      await channel.call(
        RegistrationService.notifyRegistrationStatus,
        { pluginRegistered: error === "", error },
        limit,
      );
      if (error) throw new Error(error);

      this.failed.delete(socket);
      log.info("plugin registered", { type: info.type, name: info.name });
    } catch (error) {
      // A crashed driver may leave its socket behind, so retries use exponential backoff.
      const tries = (before?.tries ?? 0) + 1;
      this.failed.set(socket, {
        tries,
        retryAtMs: clock.monotonic() + Math.min(POLL_INTERVAL_MS * 2 ** tries, MAX_RETRY_MS),
      });
      log.warn("plugin not registered", { socket, why: formatError(error) });
    } finally {
      channel.close();
    }
  }

  private async register(
    socket: string,
    { type, name, endpoint, supportedVersions }: PluginInfo,
  ): Promise<void> {
    const handler = this.types[type];
    if (!handler) {
      throw new Error(`no handler registered for plugin type: ${type} at socket ${socket}`);
    }
    await handler.onRegistered(name, endpoint || socket, supportedVersions);
    this.sockets.set(socket, { type, name });
  }

  private async deregisterPlugin(socket: string): Promise<void> {
    const { type, name } = this.sockets.get(socket)!;
    const instances = [...this.sockets]
      .filter(([, other]) => other.type === type && other.name === name)
      .map(([path]) => path);
    this.sockets.delete(socket);
    if (instances.length > 1) {
      if (instances.at(-1) !== socket) return;
      // A new instance has failed, and the one before it still runs. So that one is used again.
      const previous = instances.at(-2)!;
      this.sockets.delete(previous);
      return this.registerPlugin(previous);
    }
    await this.types[type]!.onDeregistered(name).catch((error) =>
      this.deps.log.warn("could not deregister plugin", { type, name, why: formatError(error) }),
    );
  }
}

/** Lists all sockets in a directory and its subdirectories. */
function listSockets(dir: string): { sockets: Set<string>; hasSubdirectories: boolean } {
  try {
    const entries = readdirSync(dir, { recursive: true, withFileTypes: true });
    const sockets = entries
      .filter((entry) => entry.isSocket())
      .map((entry) => join(entry.parentPath, entry.name));
    return {
      sockets: new Set(sockets),
      hasSubdirectories: entries.some((entry) => entry.isDirectory()),
    };
  } catch (error) {
    // A subdirectory may vanish during the listing.
    if (!hasErrorCode(error, "ENOENT") || existsSync(dir)) throw error;
    return { sockets: new Set(), hasSubdirectories: false }; // the directory was removed
  }
}
