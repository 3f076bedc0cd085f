// Measures how long the process runtime and Docker take to pull and unpack the same image of 200 MB
// from the same registry.
import { randomBytes } from "node:crypto";
import { startRuntime } from "@flotilla/cri/testing/runtime.ts";
import { createLayer, createTestImage, type TestEntry } from "@flotilla/oci/testing/images.ts";
import { startRegistry } from "@flotilla/oci/testing/registry.ts";
import { ok } from "../../support/run.ts";
import { median, round, timedSeconds } from "./measure.ts";

const RUNTIME = new URL("../../../services/container-runtime/src/main.ts", import.meta.url)
  .pathname;
const LAYERS = 4;
const FILES = 800;
const FILE_BYTES = 64 * 1024;

/**
 * Returns a layer of 50 MB. Like programs and libraries, its files shrink to about 40 % by gzip.
 */
function layer(index: number): Promise<Buffer> {
  const entries = Array.from({ length: FILES }, (_, i): TestEntry => {
    const content = Buffer.concat([
      randomBytes(FILE_BYTES * 0.4),
      Buffer.alloc(FILE_BYTES * 0.6, `${index} ${i}`),
    ]);
    return [`usr/lib/${index}/${i % 20}/${i}`, content];
  });
  return createLayer(...entries);
}

/**
 * Pulls the image with a new runtime whose store is empty. The start of the runtime isn't measured.
 */
async function ours(image: string): Promise<number> {
  const runtime = await startRuntime(RUNTIME, { isolated: false, subnet: "10.251.8.0/24" });
  try {
    return await timedSeconds(() => runtime.image("pullImage", { image: { image } }));
  } finally {
    await runtime.stop();
  }
}

async function docker(image: string): Promise<number> {
  const took = await timedSeconds(() => ok("docker", ["pull", "-q", image]));
  await ok("docker", ["rmi", image]);
  return took;
}

export default async function bench(args: string[]): Promise<Record<string, unknown>> {
  const runs = Number(args[0] ?? 3);
  const registry = await startRegistry();
  registry.push(
    "bench:1",
    createTestImage(await Promise.all(Array.from({ length: LAYERS }, (_, i) => layer(i))), {
      Cmd: ["/none"],
    }),
  );
  const image = `${registry.host}/bench:1`;

  const [process, raw]: [number[], number[]] = [[], []];
  try {
    for (let i = 0; i < runs; i++) {
      raw.push(await docker(image));
      process.push(await ours(image));
    }
  } finally {
    registry.close();
  }

  const ratio = median(process.map((s, i) => s / raw[i]!));
  return {
    runs,
    processSeconds: round(median(process)),
    dockerSeconds: round(median(raw)),
    ratio: round(ratio),
  };
}
