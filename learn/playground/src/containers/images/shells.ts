import type { Image } from "../image.ts";

/** Defines an image without a server. Its shell exits immediately unless stdin is kept open. */
const shell = (names: readonly string[], sizeMb: number, tags: RegExp): Image => ({
  names,
  sizeMb,
  tags,
  args: ["sh"],
});

export const SHELLS: readonly Image[] = [
  shell(
    ["busybox"],
    2,
    /^(latest|stable|musl|glibc|uclibc|1(\.\d+){0,2}|2)(-(musl|glibc|uclibc))?$/,
  ),
  shell(["alpine"], 4, /^(latest|edge|3(\.\d+){0,2})$/),
  shell(
    ["ubuntu", "debian"],
    30,
    /^(latest|stable(-slim)?|\d\d(\.\d+)?|noble|jammy|bookworm(-slim)?|trixie(-slim)?)$/,
  ),
  shell(["nicolaka/netshoot", "radial/busyboxplus"], 60, /^(latest|curl|v?\d+(\.\d+){0,2})$/),
  { names: ["curlimages/curl"], sizeMb: 10, tags: /^(latest|\d+(\.\d+){0,2})$/, command: ["curl"] },
];

export const PAUSE: Image = {
  names: ["registry.k8s.io/pause", "k8s.gcr.io/pause", "gcr.io/google_containers/pause"],
  tags: /^(latest|\d(\.\d+)*)$/,
  sizeMb: 1,
  command: ["sleep", "infinity"],
};
