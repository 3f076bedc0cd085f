import { type ChildProcess, spawn } from "node:child_process";
import type { Clock, Logger } from "@flotilla/base";
import { createLoopDeviceFiles } from "@flotilla/linux/loop-device.ts";
import { run } from "@flotilla/process/command.ts";
import type { ContainerSandbox } from "@flotilla/rpc/node";
import { ContainerLink } from "./container-link.ts";
import type { Link, Sandbox } from "./sandbox.ts";

/** A node of Docker Compose. The agent is the container's main process. */
export class Container implements Sandbox {
  readonly isDedicated = true;
  private readonly config: ContainerSandbox;
  private readonly logFiles: readonly string[];
  private readonly log: Logger;
  private readonly containerLink: ContainerLink;
  private isSetUp = false;
  private tail: ChildProcess | undefined;

  /** @param logFiles are copied to the container's log */
  constructor(
    config: ContainerSandbox,
    logFiles: readonly string[],
    deps: { clock: Clock; log: Logger },
  ) {
    this.config = config;
    this.logFiles = logFiles;
    this.log = deps.log;
    this.containerLink = new ContainerLink(deps);
  }

  async setUp(): Promise<void> {
    if (this.isSetUp) return;
    await this.containerLink.configure({ addresses: this.config.addresses });
    // where this isn't allowed, flotillad has made volumes plain directories
    createLoopDeviceFiles();
    await run(["sh", "-eu"], { stdin: this.config.setupScript });
    this.isSetUp = true;
    // It follows the files by name, and retries those that don't exist yet.
    this.tail = spawn("tail", ["--quiet", "--lines=0", "-F", ...this.logFiles], {
      stdio: ["ignore", "inherit", "ignore"],
    });
    this.tail.on("error", (error) =>
      this.log.warn("could not copy the services' logs to the container's", { error }),
    );
  }

  link(): Link | undefined {
    return this.containerLink.link;
  }

  setLink(state: "up" | "down"): Promise<void> {
    return this.containerLink.set(state);
  }

  pidNamespace(): undefined {
    return undefined;
  }

  owns(): boolean {
    return false;
  }

  close(): void {
    this.containerLink.close();
    this.tail?.kill();
  }
}
