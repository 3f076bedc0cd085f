import { closeSync, fstatSync, rmSync } from "node:fs";
import { ConsoleSocket } from "@flotilla/linux/console.ts";
import { NodeAgentService } from "@flotilla/rpc/node";
import type { NodeHandle } from "../nodes/index.ts";

/**
 * Distinguishes a removed container from a stopped one, without access to the container engine.
 * Both got the same SIGTERM. But the engine keeps a few files for each container, and deletes them
 * with it. This holds one of them open.
 */
export class ContainerFile {
  private readonly fd: number;

  private constructor(fd: number) {
    this.fd = fd;
  }

  /**
   * Gets the file from a node's agent.
   * @param socket a free path on the shared volume
   * @throws Error
   */
  static async open(node: NodeHandle, socket: string): Promise<ContainerFile> {
    rmSync(socket, { force: true });
    const receiver = new ConsoleSocket(socket);
    try {
      await node.call(NodeAgentService.sendContainerFile, { socket });
      const fd = receiver.receive();
      if (fd === undefined) throw new Error("the agent has sent no file");
      return new ContainerFile(fd);
    } finally {
      receiver.close();
      rmSync(socket, { force: true });
    }
  }

  get isDeleted(): boolean {
    return fstatSync(this.fd).nlink === 0;
  }

  close(): void {
    closeSync(this.fd);
  }
}
