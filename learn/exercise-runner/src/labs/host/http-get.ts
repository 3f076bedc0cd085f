import { request } from "node:http";

const TIMEOUT_MS = 2_000;

/**
 * Returns the trimmed body of an HTTP GET, over a new connection. Rejects unless the status is 200.
 */
export const httpGet = (url: string): Promise<string> =>
  new Promise((resolve, reject) => {
    const sent = request(
      url,
      { agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) },
      (response) => {
        let text = "";
        response.setEncoding("utf8").on("data", (chunk) => (text += chunk));
        response.on("error", reject);
        response.on("end", () =>
          response.statusCode === 200
            ? resolve(text.trim())
            : reject(new Error(`HTTP ${response.statusCode}`)),
        );
      },
    );
    sent.on("error", reject);
    sent.end();
  });
