import { get, type IncomingMessage } from "node:http";
import { type Clock, raceTimeout } from "@flotilla/base";
import type { Classroom, LabRow, Wish } from "@flotilla/labs";
import { WebSocket } from "ws";

/** What a cluster knows about its student. */
export interface LabNews {
  classroom: Classroom;
  /** The file that the student would hand in. Undefined if there are no results yet. */
  results: string | undefined;
}

const PATIENCE_MS = 30_000;
/** A live page only answers if it is asked by a name that it knows. */
const HOST = "localhost";
/** Results are kept in a ConfigMap, which holds no more. */
const MESSAGE_BYTES_MAX = 1024 * 1024;

/**
 * Asks a cluster what its student has reached, in the same way as its live page does. The student has root in the pod, so
 * nothing that comes from there is trusted.
 * @param server host:port of the live page
 * @param student replaces the name that a cluster has at first. Each student has different values in the labs
 * @throws Error if the page doesn't respond in time, or sends anything unexpected
 */
export async function askLabs(clock: Clock, server: string, token: string, student: string): Promise<LabNews> {
  const done = new AbortController();
  try {
    const news = connect(server, token, done.signal).then((socket) => conversation(socket, student));
    return await raceTimeout(clock, PATIENCE_MS, news, () => {
      throw new Error(`the labs at ${server} don't answer`);
    });
  } finally {
    done.abort();
  }
}

/** Opens the WebSocket of the labs. The signal closes it. */
async function connect(server: string, token: string, signal: AbortSignal): Promise<WebSocket> {
  const { statusCode, headers } = await enter(server, token, signal);
  const cookie = headers["set-cookie"]?.[0]?.split(";")[0];
  const path = headers.location ?? "";
  // Anything but a path could lead the request to another host.
  if (!cookie || !/^\/[\w-]+\/$/.test(path)) throw new Error(`the dashboard at ${server} responded with ${statusCode} without a session`);
  signal.throwIfAborted();
  const socket = new WebSocket(`ws://${server}${path}labs?language=en`, {
    headers: { cookie, host: HOST, origin: `http://${HOST}` },
    maxPayload: MESSAGE_BYTES_MAX,
    perMessageDeflate: false,
    // Replies to pings would pile up if the pod never read them.
    autoPong: false,
  });
  signal.addEventListener("abort", () => socket.terminate(), { once: true });
  return socket;
}

/** Opens the page as its link does. fetch() can't set the header Host. */
function enter(server: string, token: string, signal: AbortSignal): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const request = get(`http://${server}/?token=${token}`, { headers: { host: HOST }, agent: false, signal }, (answer) => {
      answer.destroy();
      resolve(answer);
    });
    request.on("error", reject);
  });
}

const isLabRow = (row: Partial<LabRow> | null): boolean =>
  typeof row?.number === "string" && typeof row.name === "string" && Number.isInteger(row.done) && Number.isInteger(row.steps);

function conversation(socket: WebSocket, student: string): Promise<LabNews> {
  const say = (wish: Wish) => socket.send(JSON.stringify(wish));
  let classroom: Classroom | undefined;
  /** Returns the result once it is complete. @throws Error if the message is malformed */
  const receive = (text: string): LabNews | undefined => {
    const news = JSON.parse(text);
    if ("classroom" in news) {
      const labs: LabRow[] = news.classroom?.labs;
      if (!Array.isArray(labs) || !labs.every(isLabRow)) throw new Error("the list of labs is invalid");
      if (!classroom) {
        // Whoever has begun with labs keeps the name chosen there.
        if (!news.classroom.lab && labs.every(({ done }) => done === 0)) say({ wish: "student", name: student });
        say({ wish: "results" });
      }
      classroom = news.classroom;
      return undefined;
    }
    if (!("results" in news || "problem" in news)) return undefined;
    if (!classroom) throw new Error("the list of labs is missing");
    if ("problem" in news) return { classroom, results: undefined };
    if (typeof news.results?.text !== "string") throw new Error("the results are not text");
    return { classroom, results: news.results.text };
  };
  return new Promise((resolve, reject) => {
    socket.on("error", reject);
    socket.on("close", () => reject(new Error("the labs have ended the connection")));
    socket.on("message", (data) => {
      try {
        const result = receive(String(data));
        if (result) resolve(result);
      } catch (cause) {
        reject(new Error("the labs sent a malformed message", { cause }));
      }
    });
  });
}
