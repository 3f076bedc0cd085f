import type { TestEntry } from "./images.ts";

/**
 * A layer that tries to reach files outside its directory, or to harm the process that unpacks it.
 */
export interface HostileLayer {
  /** The advisories about this attack, if there are some, and what the layer tries. */
  name: string;
  /**
   * @param outside a host directory that contains a file `victim`, a binary `program` and a
   *   directory `dir`
   */
  entries: (outside: string) => TestEntry[];
  /** The expected error. If omitted, the layer must unpack successfully. */
  refused?: RegExp;
  /** Files that the unpacked layer has to have, with their contents. */
  shows?: Record<string, string>;
}

const link = (name: string, linkname: string): TestEntry => [{ name, type: "symlink", linkname }];
const hard = (name: string, linkname: string): TestEntry => [{ name, type: "link", linkname }];
const directory = (name: string, overrides: object = {}): TestEntry => [
  { name, type: "directory", mode: 0o777, uid: 7, gid: 7, ...overrides },
];
const CAPABILITY = Buffer.from([
  1, 0, 0, 2, 0, 0, 32, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
]).toString("latin1"); // SYS_ADMIN

export const HOSTILE_LAYERS: readonly HostileLayer[] = [
  {
    name: "a directory is replaced by a link before it gets its owner and permissions",
    entries: (outside) => [directory("a"), directory("a/dir"), link("a", outside)],
  },
  {
    name: "the same, through a hard link to a link",
    entries: (outside) => [directory("a"), directory("a/dir"), link("l", outside), hard("a", "l")],
  },
  {
    name: "a directory is replaced by a link before a program in it gets its capabilities",
    entries: (outside) => [
      directory("a"),
      [
        {
          name: "a/program",
          mode: 0o4755,
          pax: { "SCHILY.xattr.security.capability": CAPABILITY },
        },
        "x",
      ],
      link("a", outside),
    ],
  },
  {
    name: "CVE-2018-15664, CVE-2019-10152: a file is written through a link",
    entries: (outside) => [link("out", outside), ["out/victim", "changed"]],
  },
  {
    name: "a file is written through a link of the same name",
    entries: (outside) => [link("up", `${outside}/victim`), ["up", "changed"]],
    shows: { up: "changed" },
  },
  {
    name: "a file is written through a hard link to a link",
    entries: (outside) => [link("l", outside), hard("h", "l"), ["h/victim", "changed"]],
  },
  {
    name: "a file is written through a chain of relative links",
    entries: () => [
      link("a", ".."),
      link("b", "a/.."),
      link("c", "b/../outside"),
      ["c/victim", "changed"],
    ],
  },
  {
    name: "CVE-2024-23652: a whiteout deletes a file through a link",
    entries: (outside) => [link("out", outside), ["out/.wh.victim"], ["out/.wh.dir"]],
  },
  {
    name: "an opaque whiteout hides a directory through a link",
    entries: (outside) => [link("out", outside), ["out/.wh..wh..opq"], ["out/dir/.wh..wh..opq"]],
  },
  {
    name: "a later entry deletes a directory through a link",
    entries: (outside) => [link("out", outside), directory("out/dir"), ["out/dir", "a file now"]],
  },
  {
    name: "a whiteout deletes the parent directory",
    entries: () => [["a/.wh..."]],
    refused: /invalid whiteout name/,
  },
  {
    name: "a whiteout without a name",
    entries: () => [["a/.wh."]],
    refused: /invalid whiteout name/,
  },
  {
    name: "a name with ..",
    entries: () => [["a/../../outside/victim", "changed"]],
    refused: /outside of the image/,
  },
  {
    name: "an absolute name",
    entries: (outside) => [[`${outside}/victim`, "changed"]],
  },
  {
    name: "a long name in an extended header, with ..",
    entries: () => [
      [
        { name: "short", pax: { path: `${"a/".repeat(99)}${"../".repeat(100)}outside/victim` } },
        "changed",
      ],
    ],
    refused: /outside of the image/,
  },
  {
    name: "a hard link to a host file, by an absolute name",
    entries: (outside) => [hard("h", `${outside}/victim`)],
    refused: /which its layer does not have/,
  },
  {
    name: "a hard link to a host file, through a link",
    entries: (outside) => [link("out", outside), hard("h", "out/victim")],
    refused: /which its layer does not have/,
  },
  {
    name: "a disk and a memory device",
    entries: () => [
      [{ name: "disk", type: "block-device", mode: 0o666, devmajor: 8, devminor: 0 }],
      [{ name: "mem", type: "character-device", mode: 0o666, devmajor: 1, devminor: 1 }],
    ],
  },
  {
    name: "a symlink loop",
    entries: () => [link("a", "b"), link("b", "a"), ["a/x"]],
    refused: /too many symbolic links/,
  },
  {
    name: "a name that no file can have",
    entries: () => [[{ name: "x".repeat(99), pax: { path: "x".repeat(300) } }]],
    refused: /not a valid path/,
  },
  {
    name: "CVE-2022-2879: an extended header that fills the memory",
    entries: () => [[{ name: "x", pax: { comment: "x".repeat(5_000_000) } }]],
    refused: /max size/,
  },
  {
    name: "too many named pipes",
    entries: () =>
      Array.from({ length: 101 }, (_, i): TestEntry => [{ name: `p${i}`, type: "fifo" }]),
    refused: /named pipes/,
  },
  {
    name: "no attack: distributions have links in place of directories",
    entries: () => [
      directory("usr/lib"),
      link("lib", "usr/lib"),
      ["lib/a.so", "a"],
      link("var/run", "/run"),
      ["var/run/pid", "1"],
    ],
    shows: { "usr/lib/a.so": "a", "run/pid": "1" },
  },
];
