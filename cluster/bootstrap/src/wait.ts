import { request } from "node:http";
import { request as requestTls } from "node:https";

/** Asks for a page of this host, whose certificate needs no check. Rejects unless the answer is 200. */
export const isHealthy = (url: string): Promise<void> =>
  new Promise((resolve, reject) => {
    const failed = (cause: string) => reject(new Error(`The HTTP call equal to 'curl -sSL ${url}' returned ${cause}`));
    const ask = url.startsWith("https:") ? requestTls : request;
    const call = ask(url, { timeout: 5_000, agent: false, rejectUnauthorized: false }, (response) => {
      response.resume();
      if (response.statusCode === 200) resolve();
      else failed(`status code: ${response.statusCode}`);
    });
    call.on("timeout", () => call.destroy(new Error("no answer")));
    call.on("error", (error) => failed(`error: ${error.message}`));
    call.end();
  });
