import { request } from "node:http";
import { request as requestTls } from "node:https";

/**
 * Probes a local health endpoint without verifying its certificate. Rejects unless the status is
 * 200.
 */
export const isHealthy = (url: string): Promise<void> =>
  new Promise((resolve, reject) => {
    const failed = (cause: string) =>
      reject(new Error(`The HTTP call equal to 'curl -sSL ${url}' returned ${cause}`));
    const send = url.startsWith("https:") ? requestTls : request;
    const call = send(
      url,
      { timeout: 5_000, agent: false, rejectUnauthorized: false },
      (response) => {
        response.resume();
        if (response.statusCode === 200) {
          resolve();
        } else {
          failed(`status code: ${response.statusCode}`);
        }
      },
    );
    call.on("timeout", () => call.destroy(new Error("timeout")));
    call.on("error", (error) => failed(`error: ${error.message}`));
    call.end();
  });
