import type { ContainerProgram } from "../image.ts";
import { dd } from "./dd.ts";
import { httpd } from "./httpd.ts";
import { ping } from "./ping.ts";
import { curl, nc, nslookup, wget } from "./web-clients.ts";

const hostname: ContainerProgram = {
  names: ["hostname"],
  run({ args, system, output }, { address }) {
    output.write(`${args[0] === "-i" ? address : system.hostname}\n`);
    return 0;
  },
};

/** The utilities of every image with a shell that need the network or resource accounting. */
export const CONTAINER_PROGRAMS: readonly ContainerProgram[] = [
  wget,
  curl,
  nslookup,
  nc,
  ping,
  httpd,
  hostname,
  dd,
];
