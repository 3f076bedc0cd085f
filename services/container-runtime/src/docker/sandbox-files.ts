import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hasErrorCode } from "@flotilla/base";
import { resolvConf } from "@flotilla/cri";
import type { DNSConfig, PodSandboxMetadata } from "@flotilla/cri/messages.ts";
import { replaceVolatileFile } from "@flotilla/process";

/**
 * The state of a sandbox's network. It is kept in a file, because it is only known after the
 * container's labels are fixed.
 */
export interface NetworkState {
  ips: string[];
  /** The node-side veth interfaces. */
  hostInterfaces?: string[];
  /**
   * The pause process of a host-network pod. It is in the network namespace that the node had when
   * the pod started.
   */
  hostNetworkPid?: number;
  /** The pod's identity, which releasing its address needs once its container is gone. */
  metadata?: PodSandboxMetadata | undefined;
  /** Whether the pod was added to the network and not removed yet. */
  networked: boolean;
}

export function createSandboxFiles(rootDir: string) {
  // The process handler has its own directories next to this one.
  const root = join(rootDir, "docker");
  const directory = (id: string) => join(root, id);

  return {
    exist: (): boolean => existsSync(root),
    createDirectory(): void {
      mkdirSync(root, { recursive: true });
    },
    listIds: (): string[] => (existsSync(root) ? readdirSync(root) : []),
    saveNetwork(id: string, state: NetworkState): void {
      mkdirSync(directory(id), { recursive: true });
      replaceVolatileFile(join(directory(id), "network.json"), JSON.stringify(state));
    },
    loadNetwork(id: string): NetworkState {
      try {
        return JSON.parse(readFileSync(join(directory(id), "network.json"), "utf8"));
      } catch (error) {
        // After any other error, the pod would lose its address in its status, and the address
        // would never be released.
        if (!hasErrorCode(error, "ENOENT") && !(error instanceof SyntaxError)) throw error;
        return { ips: [], networked: false };
      }
    },
    saveOomKill(id: string, containerId: string): void {
      mkdirSync(directory(id), { recursive: true });
      writeFileSync(join(directory(id), `oom-${containerId}`), "");
    },
    hasOomKill: (id: string, containerId: string): boolean =>
      existsSync(join(directory(id), `oom-${containerId}`)),
    /**
     * Saves the resolv.conf that each container of the pod gets as a bind mount. Docker writes no
     * useful one if a container has no Docker network.
     */
    saveResolvConf(id: string, dns: DNSConfig | undefined): void {
      const text = resolvConf(dns);
      if (text === undefined) return;
      mkdirSync(directory(id), { recursive: true });
      writeFileSync(join(directory(id), "resolv.conf"), text);
    },
    resolvConfPath(id: string): string | undefined {
      const path = join(directory(id), "resolv.conf");
      return existsSync(path) ? path : undefined;
    },
    remove(id: string): void {
      // The id comes from a request, and must not lead to another directory.
      if (!/^[0-9a-f]{64}$/.test(id)) return;
      rmSync(directory(id), { recursive: true, force: true });
    },
  };
}

export type SandboxFiles = ReturnType<typeof createSandboxFiles>;
