import type { Install, Layout } from "@flotilla/cluster-spec";
import { Steps } from "@flotilla/control";
import {
  assetsOf,
  followLabs,
  type LivePageOptions,
  type LivePagePorts,
  openTerminal,
  type PageContent,
  PageFrame,
  sharedAnswers,
} from "@flotilla/dashboard-server";
import type { ActiveFault, ActReply, ActRequest_Action, BreakRequest } from "@flotilla/rpc/gen/flotilla/control/v1/control.ts";
import { Actor } from "./actor.ts";
import { COLLECTORS } from "./collectors/index.ts";
import type { Site } from "./daemon.ts";
import { logAnswers } from "./logs.ts";

/**
 * The live page of a cluster. It belongs to flotillad and not to the API server, because it must work while everything else is down.
 */
export class LivePage {
  private readonly frame: PageFrame;
  private readonly actor: Actor;
  private readonly content: PageContent<ReturnType<Site["cluster"]>>;

  constructor(layout: Layout, daemon: Site, install: Install, ports: LivePagePorts, options: LivePageOptions = {}) {
    const { clock } = ports;
    this.frame = new PageFrame(layout.state, ports, options);
    const { observation } = this.frame;
    const { live, recording } = observation;
    this.actor = new Actor({ clock, daemon, live, recording, stir: () => observation.stir() });
    const steps = () => new Steps(clock, () => {});
    const { faults } = daemon;
    const commanded = {
      stop: (target: string) => daemon.stop(target, steps()),
      start: (target: string) => daemon.start(target, 0, steps()),
      faults,
    };
    this.content = {
      assets: assetsOf(install),
      answers: {
        ...sharedAnswers({ clock, layout, install, observation, commanded, actor: this.actor, cluster: () => daemon.cluster().spec.name }),
        ...logAnswers(daemon, live),
      },
      sockets: {
        labs: (socket, query) => followLabs({ layout, install }, socket, query),
        terminal: (socket, query) => openTerminal({ clock, daemon, layout, install }, socket, query),
      },
      collectors: (sources) => COLLECTORS.map((make) => make({ ...sources, faults })),
      cluster: () => daemon.running(),
    };
  }

  /** Returns the page's address with the token, or with one that works only once. */
  url(once: boolean): string {
    return this.frame.url(once);
  }

  /** Begins to observe and to serve. The cluster doesn't depend on its page, so problems are only logged. */
  open(): Promise<void> {
    return this.frame.open(this.content);
  }

  close(): void {
    this.frame.close();
  }

  /** Kills, pauses, resumes or restarts a part of the cluster. */
  act(action: ActRequest_Action, target: string): Promise<ActReply> {
    return this.actor.act(action, target);
  }

  /** Injects a fault that ends by itself. */
  break(request: BreakRequest): Promise<ActiveFault> {
    return this.actor.break(request);
  }
}
