import { openShell } from "../terminal/terminal.ts";
import { flotillaProgram } from "./control/flotilla.ts";
import { forwardFrom } from "./control/forward.ts";
import { webPrograms } from "./control/node-shell.ts";
import type { DashboardSocket } from "./messages.ts";
import type { Playground } from "./playground.ts";

/** Connects a dashboard terminal to a shell. */
export function openTerminal(playground: Playground, socket: DashboardSocket, query: URLSearchParams): void {
  const { clock, simulator, http, home } = playground;
  const show = (text: string) => socket.send(text);
  if (query.has("node") || query.has("pod"))
    show("This node is simulated, so you can't log in. On your own computer, `npm start` starts real nodes.\r\n\r\n");
  const programs = [flotillaProgram(playground), ...webPrograms(playground)];
  const type = openShell({
    clock,
    random: simulator.random,
    connection: http,
    files: home,
    programs,
    show,
    forward: forwardFrom(playground),
  });
  socket.on("typed", type);
}
