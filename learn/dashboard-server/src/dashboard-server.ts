import { join } from "node:path";
import type { Clock, Logger, Random } from "@flotilla/base";
import type { WebSocket } from "ws";
import { newToken, type PageAddress, readAddress, urlOf, writeAddress } from "./address.ts";
import type { Collector, Sources } from "./collector.ts";
import { Access } from "./http/auth.ts";
import type { Answer } from "./http/handler.ts";
import { PageServer } from "./http/server.ts";
import { Observation } from "./observer.ts";
import { segmentFiles } from "./segment-files.ts";

export interface LivePagePorts {
  clock: Clock;
  random: Random;
  log: Logger;
}

export interface LivePageOptions {
  /** The address to listen on, in place of 127.0.0.1. Whoever reaches it still needs the token. */
  host?: string;
  /** The port, in place of the first free one. */
  port?: number;
  /** Where browsers find it through a proxy: "https://cluster.example.com". It also answers at 127.0.0.1. */
  url?: string;
  /** The token that opens it, in place of a random one. */
  token?: string;
}

/** What a page asks for, and what observes the cluster that it shows. */
export interface PageContent<C> {
  /** The folder of the page's bundle. */
  assets: string;
  answers: Record<string, Answer>;
  /** By path. `stream`, which sends what is observed, is there already. */
  sockets: Record<string, (socket: WebSocket, query: URLSearchParams) => void>;
  collectors: (sources: Sources) => readonly Collector<C>[];
  /** Returns the cluster if it is supposed to run. */
  cluster: () => C | undefined;
}

/** A live page without its content: where it is, who may open it, and what it has recorded. */
export class PageFrame {
  readonly observation: Observation;
  private readonly ports: LivePagePorts;
  private readonly options: LivePageOptions;
  private readonly file: string;
  private readonly access: Access;
  private readonly outerUrl: string | undefined;
  private address: PageAddress;
  private server: PageServer | undefined;

  /** @param folder keeps the address with its token, and the recording */
  constructor(folder: string, ports: LivePagePorts, options: LivePageOptions = {}) {
    this.ports = ports;
    this.options = options;
    this.file = join(folder, "page.json");
    const { port, token } = options;
    this.address = { ...readAddress(this.file, ports.random), ...(port && { port }), ...(token && { token }) };
    this.outerUrl = options.url ? new URL(options.url).origin : undefined;
    this.access = new Access(this.address.token, this.outerUrl);
    this.observation = new Observation({ ...ports, files: (part) => segmentFiles(join(folder, "recording", part)) });
  }

  /** Returns the page's address with the token, or with one that works only once. */
  url(once: boolean): string {
    if (!once) return urlOf(this.address, this.outerUrl);
    const token = newToken(this.ports.random);
    this.access.admitOnce(token);
    return urlOf({ ...this.address, token }, this.outerUrl);
  }

  /** Begins to observe and to serve. The cluster doesn't depend on its page, so problems are only logged. */
  async open<C>({ assets, answers, sockets, collectors, cluster }: PageContent<C>): Promise<void> {
    const { access, observation } = this;
    const { log } = this.ports;
    const stream = (socket: WebSocket) => observation.show(socket);
    this.server = new PageServer({ access, assets, answers, sockets: { ...sockets, stream } }, log, this.options.host);
    try {
      const port = await this.server.listen(this.address.port);
      this.address = { ...this.address, port };
      writeAddress(this.file, this.address);
    } catch (error) {
      log.error("could not open the live page", { error });
    }
    observation.start(collectors, cluster);
  }

  close(): void {
    this.observation.stop();
    this.server?.close();
  }
}
