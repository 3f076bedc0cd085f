// Hashing service: POST / returns the SHA-256 of the body in hex.
import { createHash } from "node:crypto";
import { hostname } from "node:os";
import { serve, sleep } from "../shared/serve.ts";

const DELAY_MS = 100;

serve("hasher", async (request, body) => {
  if (request.method !== "POST") {
    return { type: "text/plain", body: `HASHER running on ${hostname()}\n` };
  }
  await sleep(DELAY_MS);
  return { type: "text/plain", body: createHash("sha256").update(body).digest("hex") };
});
