import { get, type IncomingMessage } from "node:http";
import { type Clock, raceTimeout } from "@flotilla/base";
import type { Classroom, LabCommand, LabRow } from "@flotilla/exercises/labs";
import { WebSocket } from "ws";

/** A student's lab progress, as reported by their cluster. */
export interface LabResults {
  classroom: Classroom;
  /** The file that the student would hand in. Undefined if there are no results yet. */
  results: string | undefined;
}

const TIMEOUT_MS = 30_000;
/** The Host header of requests to a dashboard, which only accepts known hosts. */
const HOST = "localhost";
/** Results are stored in a ConfigMap, which has this size limit. */
const MAX_MESSAGE_BYTES = 1024 * 1024;

/**
 * Fetches a student's lab results over the dashboard's WebSocket protocol. The student is root in
 * the pod, so all responses are untrusted.
 * @param server host:port of the dashboard
 * @param student replaces the cluster's default student name. Each student has different values in
 *   the labs
 * @throws Error if the dashboard doesn't respond in time, or sends anything unexpected
 */
export async function fetchLabResults(
  clock: Clock,
  server: string,
  token: string,
  student: string,
): Promise<LabResults> {
  const done = new AbortController();
  try {
    const message = connect(server, token, done.signal).then((socket) =>
      exchangeMessages(socket, student),
    );
    return await raceTimeout(clock, TIMEOUT_MS, message, () => {
      throw new Error(`timed out waiting for the lab server at ${server}`);
    });
  } finally {
    done.abort();
  }
}

/** Opens the WebSocket of the labs. The signal closes it. */
async function connect(server: string, token: string, signal: AbortSignal): Promise<WebSocket> {
  const { statusCode, headers } = await logIn(server, token, signal);
  const cookie = headers["set-cookie"]?.[0]?.split(";")[0];
  const path = headers.location ?? "";
  // Anything but a path could redirect the request to another host.
  if (!cookie || !/^\/[\w-]+\/$/.test(path)) {
    throw new Error(`the dashboard at ${server} responded with ${statusCode} without a session`);
  }
  signal.throwIfAborted();
  const socket = new WebSocket(`ws://${server}${path}labs?language=en`, {
    headers: { cookie, host: HOST, origin: `http://${HOST}` },
    maxPayload: MAX_MESSAGE_BYTES,
    perMessageDeflate: false,
    // Replies to pings would pile up if the pod never read them.
    autoPong: false,
  });
  signal.addEventListener("abort", () => socket.terminate(), { once: true });
  return socket;
}

/** Logs in with the token, as the student's link does. fetch() can't set the Host header. */
function logIn(server: string, token: string, signal: AbortSignal): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const request = get(
      `http://${server}/?token=${token}`,
      { headers: { host: HOST }, agent: false, signal },
      (response) => {
        response.destroy();
        resolve(response);
      },
    );
    request.on("error", reject);
  });
}

const isLabRow = (row: Partial<LabRow> | null): boolean =>
  typeof row?.number === "string" &&
  typeof row.name === "string" &&
  Number.isInteger(row.done) &&
  Number.isInteger(row.steps);

function exchangeMessages(socket: WebSocket, student: string): Promise<LabResults> {
  const send = (command: LabCommand) => socket.send(JSON.stringify(command));
  let classroom: Classroom | undefined;

  /**
   * Returns the result once it is complete.
   * @throws Error if the message is malformed
   */
  const receive = (text: string): LabResults | undefined => {
    const message = JSON.parse(text);
    if ("classroom" in message) {
      const labs: LabRow[] = message.classroom?.labs;
      if (!Array.isArray(labs) || !labs.every(isLabRow)) {
        throw new Error("the list of labs is invalid");
      }
      if (!classroom) {
        // A student who has already started a lab keeps the name chosen there.
        if (!message.classroom.lab && labs.every(({ done }) => done === 0)) {
          send({ action: "student", name: student });
        }
        send({ action: "results" });
      }
      classroom = message.classroom;
      return undefined;
    }

    if (!("results" in message || "problem" in message)) return undefined;
    if (!classroom) throw new Error("the list of labs is missing");
    if ("problem" in message) return { classroom, results: undefined };
    if (typeof message.results?.text !== "string") throw new Error("the results are not text");
    return { classroom, results: message.results.text };
  };

  return new Promise((resolve, reject) => {
    socket.on("error", reject);
    socket.on("close", () => reject(new Error("the lab server closed the connection")));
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
