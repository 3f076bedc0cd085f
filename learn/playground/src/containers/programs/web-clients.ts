import { beforeFirst, raceAbort, withTimeout } from "@flotilla/base";
import { type Process, parseOptions, UsageError } from "@flotilla/shell";
import { NAME_SERVER } from "../../network/names.ts";
import { type HttpResponse, NetworkError } from "../../network/pod-network.ts";
import type { ContainerApi, ContainerProgram } from "../image.ts";

const REASONS: Record<number, string> = {
  200: "OK",
  201: "Created",
  301: "Moved Permanently",
  400: "Bad Request",
  401: "Unauthorized",
  403: "Forbidden",
  404: "Not Found",
  405: "Method Not Allowed",
  409: "Conflict",
  415: "Unsupported Media Type",
  422: "Unprocessable Entity",
  500: "Internal Server Error",
  502: "Bad Gateway",
  503: "Service Unavailable",
};

interface Target {
  readonly host: string;
  readonly port: number;
  readonly path: string;
}

/**
 * Parses a URL, whose scheme is optional.
 * @throws UsageError
 */
export function parseTarget(text: string): Target {
  const [, scheme = "http", host, port, path = "/"] =
    /^(?:(\w+):\/\/)?(\[[\da-f:]+\]|[^/:?]+)(?::(\d+))?([/?].*)?$/.exec(text) ?? [];
  if (host === undefined) throw new UsageError(`bad address '${text}'`);
  return {
    host,
    port: Number(port ?? (scheme === "https" ? 443 : 80)),
    path: path.startsWith("/") ? path : `/${path}`,
  };
}

/** Parses lines such as "Accept: text/plain". */
const parseHeaders = (lines: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    lines.map((line) => [
      beforeFirst(line, ":").toLowerCase(),
      line.slice(line.indexOf(":") + 1).trim(),
    ]),
  );

/** Thrown when a request has taken too long. */
class RequestTimeoutError extends NetworkError {}

/**
 * Waits for a response, with an optional timeout.
 * @throws NetworkError
 */
async function awaitResponse(
  process: Process,
  seconds: string | undefined,
  response: Promise<HttpResponse>,
): Promise<HttpResponse> {
  response.catch(() => {}); // it may be rejected after the timeout
  if (seconds === undefined) return process.unlessKilled(response);
  try {
    const { clock } = process.system;
    return await withTimeout(clock, Number(seconds) * 1000, (signal) =>
      process.unlessKilled(raceAbort(signal, response)),
    );
  } catch (error) {
    throw (error as Error).name === "TimeoutError" ? new RequestTimeoutError("timed out") : error;
  }
}

/** BusyBox's wget. */
export const wget: ContainerProgram = {
  names: ["wget"],
  async run(process, api) {
    const args = process.args.map((arg) =>
      arg
        .replace(/^--timeout=/, "-T")
        .replace(/^--spider$/, "-s")
        .replace(/^--post-data=/, "-p")
        .replace(/^--header(=|$)/, "-H"),
    );

    const { given: flags, all, rest } = parseOptions({ args }, "qO:T:sp:SH:");
    if (rest[0] === undefined) throw new UsageError("usage: wget [-qS] [-O FILE] [-T SECONDS] URL");
    const { host, port, path } = parseTarget(rest[0]);

    const log = (text: string) => flags.has("q") || process.errors.write(text);
    const fail = (text: string) => {
      process.errors.write(`wget: ${text}\n`);
      return 1;
    };

    let address: string;
    try {
      address = api.resolve(host)[0];
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      return fail(`bad address '${host}'`);
    }

    log(`Connecting to ${host}${port === 80 ? "" : `:${port}`} (${address}:${port})\n`);
    let response: HttpResponse;
    try {
      const body = flags.get("p");
      const pending = api.http(address, port, {
        path,
        headers: { host, "user-agent": "Wget", ...parseHeaders(all("H")) },
        ...(body ? { method: "POST", body } : {}),
      });
      response = await awaitResponse(process, flags.get("T"), pending);
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      return fail(
        error instanceof RequestTimeoutError
          ? "download timed out"
          : `can't connect to remote host (${address}): ${error.message}`,
      );
    }

    if (response.status >= 400) {
      return fail(
        `server returned error: HTTP/1.1 ${response.status} ${REASONS[response.status] ?? ""}`,
      );
    }

    const file = flags.get("O") ?? (path.split("/").at(-1) || "index.html");
    if (flags.has("s")) {
      log("remote file exists\n");
    } else if (file === "-") {
      process.output.write(response.body);
    } else {
      process.system.files.write(process.path(file), response.body);
      log(`saving to '${file}'\n'${file}' saved\n`);
    }
    return 0;
  },
};

const CURL_LONG: Record<string, string> = {
  "--silent": "-s",
  "--show-error": "-S",
  "--fail": "-f",
  "--location": "-L",
  "--include": "-i",
  "--head": "-I",
  "--insecure": "-k",
  "--max-time": "-m",
  "--connect-timeout": "-m",
  "--request": "-X",
  "--data": "-d",
  "--header": "-H",
  "--output": "-o",
  "--write-out": "-w",
};

export const curl: ContainerProgram = {
  names: ["curl"],
  async run(process, api) {
    const args = process.args.map((arg) => (arg.startsWith("--") ? (CURL_LONG[arg] ?? arg) : arg));
    const { given: flags, all, rest } = parseOptions({ args }, "sSfLiIkm:X:d:H:o:w:v");
    if (rest[0] === undefined) throw new UsageError("no URL specified");
    const { host, port, path } = parseTarget(rest[0]);

    const fail = (code: number, text: string) => {
      if (!flags.has("s") || flags.has("S")) process.errors.write(`curl: (${code}) ${text}\n`);
      return code;
    };

    try {
      api.resolve(host);
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      return fail(6, `Could not resolve host: ${host}`);
    }

    const beganMs = process.system.clock.monotonic();
    const took = () => `${Math.round(process.system.clock.monotonic() - beganMs)} ms`;
    let response: HttpResponse;
    try {
      const headers = {
        host,
        "user-agent": "curl/8.17.0",
        accept: "*/*",
        ...parseHeaders(all("H")),
      };
      const body = flags.get("d");
      const method =
        flags.get("X") ?? (flags.has("I") ? "HEAD" : body === undefined ? "GET" : "POST");

      const send = (to: string) =>
        awaitResponse(
          process,
          flags.get("m"),
          api.http(host, port, { method, path: to, headers, body: body ?? "" }),
        );
      response = await send(path);
      // Simulated servers only redirect to their own paths, and only once.
      const location = response.headers?.["location"];
      if (flags.has("L") && location !== undefined) response = await send(location);
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      if (error instanceof RequestTimeoutError) {
        return fail(28, `Connection timed out after ${took().replace("ms", "milliseconds")}`);
      }
      return fail(
        7,
        `Failed to connect to ${host} port ${port} after ${took()}: Could not connect to server`,
      );
    }

    const { status, headers = {}, body } = response;
    if (status >= 400 && flags.has("f")) {
      return fail(22, `The requested URL returned error: ${status}`);
    }

    const lines = Object.entries({
      "content-length": String(Buffer.byteLength(body)),
      ...headers,
    }).map(([name, value]) => `${name}: ${value}`);
    const head =
      flags.has("i") || flags.has("I")
        ? `${[`HTTP/1.1 ${status} ${REASONS[status] ?? ""}`, ...lines].join("\r\n")}\r\n\r\n`
        : "";
    const text = head + (flags.has("I") ? "" : body);

    const file = flags.get("o");
    const { files } = process.system;
    if (file !== undefined) files.write(process.path(file), "");
    const write = (more: string) =>
      file === undefined ? process.output.write(more) : files.append(process.path(file), more);
    write(text);
    await response.stream?.(write, process.signal);

    process.output.write(
      (flags.get("w") ?? "").replace("%{http_code}", String(status)).replaceAll("\\n", "\n"),
    );
    return 0;
  },
};

/** BusyBox's nslookup. */
export const nslookup: ContainerProgram = {
  names: ["nslookup"],
  run(process, api) {
    const name = process.args.find((arg) => !arg.startsWith("-"));
    if (name === undefined) throw new UsageError("usage: nslookup HOST");
    process.output.write(`Server:\t\t${NAME_SERVER}\nAddress:\t${NAME_SERVER}:53\n\n`);
    try {
      for (const address of api.resolve(name)) {
        process.output.write(`Name:\t${name}\nAddress: ${address}\n`);
      }
      process.output.write("\n");
      return 0;
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      process.output.write(`** server can't find ${name}: NXDOMAIN\n\n`);
      return 1;
    }
  },
};

/** An `nc` that only checks whether a port is open: `nc -z HOST PORT`. */
export const nc: ContainerProgram = {
  names: ["nc"],
  async run(process, api: ContainerApi) {
    const { given: flags, rest } = parseOptions(process, "zvw:");
    const [host = "", port = ""] = rest;
    if (!flags.has("z")) throw new UsageError("only nc -z HOST PORT is possible here");
    try {
      await process.unlessKilled(api.connect(host, Number(port)));
      if (flags.has("v")) process.errors.write(`${host} (${api.resolve(host)[0]}:${port}) open\n`);
      return 0;
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      if (flags.has("v")) process.errors.write(`nc: ${host} (${port}): ${error.message}\n`);
      return 1;
    }
  },
};
