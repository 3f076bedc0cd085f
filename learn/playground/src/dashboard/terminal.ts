import type { Desktop } from "../terminal/desktop.ts";
import { hintFor } from "../terminal/hints.ts";
import { DRILL_WELCOME, openShell } from "../terminal/terminal.ts";
import { hostDeps } from "./control/host.ts";
import type { DashboardSocket } from "./messages.ts";
import type { Playground } from "./playground.ts";

const DEFAULT_COLUMNS = 80;

/** Connects a dashboard terminal to a shell. */
export function openTerminal(
  playground: Playground,
  desktop: Desktop,
  socket: DashboardSocket,
  query: URLSearchParams,
): void {
  const { live } = playground.observation;
  const show = (text: string) => socket.send(text);
  if (query.has("node") || query.has("pod")) {
    show(
      "This node is simulated, so you can't log in. On your own computer, `npm start` starts real nodes.\r\n\r\n",
    );
  }

  let columns = Number(query.get("columns"));
  const isBarePod = (name: string) =>
    !!live.get(`pod/default/${name}`) && !live.get(`workload/default/Deployment/${name}`);
  const terminal = openShell({
    ...hostDeps(playground),
    desktop,
    welcome:
      playground.drill || playground.drills?.isLinked
        ? DRILL_WELCOME[playground.language]
        : undefined,
    show,
    columns: () => columns || DEFAULT_COLUMNS,
    hint: (words) => hintFor(words, isBarePod),
  });

  socket.on("typed", (text) => {
    if (text.includes("\r")) playground.userActions++;
    terminal.type(text);
  });
  // Text messages have the window's size.
  socket.on("text", (text) => {
    columns = (JSON.parse(text) as { columns: number }).columns;
  });
  socket.on("close", terminal.close);
}
