import { openShell } from "../terminal/terminal.ts";
import { flotillaProgram } from "./control/flotilla.ts";
import { forwardFrom } from "./control/forward.ts";
import { webPrograms } from "./control/node-shell.ts";
import type { PageSocket } from "./messages.ts";
import type { Site } from "./site.ts";

/** Connects a dashboard terminal to a shell. */
export function openTerminal(site: Site, socket: PageSocket, query: URLSearchParams): void {
  const { clock, simulator, http, home } = site;
  const show = (text: string) => socket.send(text);
  if (query.has("machine") || query.has("pod"))
    show("This node is simulated, so you can't log in. On your own computer, `npm start` starts real nodes.\r\n\r\n");
  const programs = [flotillaProgram(site), ...webPrograms(site)];
  const type = openShell({ clock, random: simulator.random, connection: http, files: home, programs, show, forward: forwardFrom(site) });
  socket.on("typed", type);
}
