// Applies the rules of faults to the operations of a file system.
import { constants as os } from "node:os";
import { type Clock, type Random, sleep } from "@flotilla/base";
import type { ByteString } from "@flotilla/linux/beneath.ts";
import {
  type CachedAttributes,
  type FileSystem,
  type Method,
  type RequestOf,
  ROOT_INODE,
} from "@flotilla/linux/fuse/operations.ts";
import { errnoException } from "@flotilla/linux/syscalls.ts";
import { corruptData, overridden, type Rule } from "./rules.ts";

export interface FaultyDeps {
  clock: Clock;
  random: Random;
  /** The active rules. The caller adds and removes them. */
  rules: ReadonlySet<Rule>;
  /**
   * Returns the path of an inode in the container, or the path of the entry `name` in that inode.
   */
  getPath(inode: number, name?: ByteString): string;
}

type Target = { inode: number; name?: ByteString };

const BLOCK_BYTES = 4096;
const FALLOC_FL_PUNCH_HOLE = 2;
/** The kernel reads this attribute before each write, which must not be hit twice. */
const FILE_CAPABILITIES = "security.capability";
/** The operations that the kernel's caches would hide. */
const CACHED_METHODS = ["lookup", "getattr", "read"] as const;

/** Returns a file system that behaves like `inner`, except where a rule applies. */
export function withFaults(inner: FileSystem, deps: FaultyDeps): FileSystem {
  const injector = new Injector(inner, deps);
  const faulty = injector.fileSystem();
  const choose = <Name extends Method>(method: Name) => {
    const serve = (request: RequestOf<Name>) =>
      (deps.rules.size === 0 ? inner : faulty)[method](request);
    return [method, serve];
  };
  return Object.fromEntries((Object.keys(inner) as Method[]).map(choose));
}

class Injector {
  private readonly inner: FileSystem;
  private readonly deps: FaultyDeps;
  /** The last read, if a rule made it fail. */
  private readonly failedReads = new Map<number, { offset: number; error: unknown }>();
  private cacheGeneration = 0n;

  constructor(inner: FileSystem, deps: FaultyDeps) {
    this.inner = inner;
    this.deps = deps;
  }

  fileSystem(): FileSystem {
    const { inner } = this;

    const guarded =
      <Request extends Target, Result>(
        method: Method,
        serve: (request: Request) => Result | Promise<Result>,
      ) =>
      async (request: Request) => {
        await this.disturb(method, request);
        return serve(request);
      };

    const withAttributes =
      <Request extends Target, Result extends CachedAttributes>(
        method: Method,
        serve: (request: Request) => Result | Promise<Result>,
      ) =>
      async (request: Request) =>
        this.changeAttributes(method, request, await guarded(method, serve)(request));

    return {
      // The kernel doesn't wait for these three, and ignores their errors.
      forget: inner.forget,
      releasedir: inner.releasedir,
      release: (request) => {
        this.failedReads.delete(request.handle);
        return inner.release(request);
      },
      lookup: withAttributes("lookup", inner.lookup),
      getattr: async (request) => {
        if (request.handle !== undefined) return this.revalidate(request);
        // The container runtime needs the root's attributes and `statfs` to restart the container.
        return request.inode === ROOT_INODE
          ? inner.getattr(request)
          : withAttributes("getattr", inner.getattr)(request);
      },
      setattr: withAttributes("setattr", inner.setattr),
      mknod: withAttributes("mknod", inner.mknod),
      mkdir: withAttributes("mkdir", (request: RequestOf<"mkdir">) => {
        this.requireSpace(request);
        return inner.mkdir(request);
      }),
      symlink: withAttributes("symlink", inner.symlink),
      link: withAttributes("link", inner.link),
      create: withAttributes("create", inner.create),
      readlink: guarded("readlink", inner.readlink),
      unlink: guarded("unlink", inner.unlink),
      rmdir: guarded("rmdir", inner.rmdir),
      rename: guarded("rename", inner.rename),
      open: guarded("open", inner.open),
      read: (request) => this.read(request),
      write: guarded("write", async (request: RequestOf<"write">) => {
        if (await this.grows(request, request.offset + request.data.length)) {
          this.requireSpace(request);
        }
        return inner.write({ ...request, data: this.changeData("write", request, request.data) });
      }),
      fallocate: guarded("write", async (request: RequestOf<"fallocate">) => {
        const { mode, offset, length } = request;
        if ((mode & FALLOC_FL_PUNCH_HOLE) === 0 && (await this.grows(request, offset + length))) {
          this.requireSpace(request);
        }
        return inner.fallocate(request);
      }),
      flush: guarded("flush", inner.flush),
      fsync: guarded("fsync", inner.fsync),
      opendir: guarded("opendir", inner.opendir),
      readdir: guarded("readdir", inner.readdir),
      fsyncdir: guarded("fsyncdir", inner.fsyncdir),
      statfs: async (request) => {
        if (request.inode !== ROOT_INODE) await this.disturb("statfs", request);
        const usage = await inner.statfs(request);
        return [...this.deps.rules].some(({ action }) => action.$case === "full")
          ? { ...usage, bfree: 0, bavail: 0 }
          : usage;
      },
      setxattr: guarded("setxattr", inner.setxattr),
      getxattr: (request) =>
        (request.key === FILE_CAPABILITIES ? inner.getxattr : guarded("getxattr", inner.getxattr))(
          request,
        ),
      listxattr: guarded("listxattr", inner.listxattr),
      removexattr: guarded("removexattr", inner.removexattr),
    };
  }

  private matching(method: Method, { inode, name }: Target): Rule[] {
    const path = this.deps.getPath(inode, name);
    return [...this.deps.rules].filter((rule) => rule.matches(method, path));
  }

  private hit(rule: Rule): boolean {
    if (rule.healed.aborted || !rule.draw(this.deps.random)) return false;
    rule.hits++;
    return true;
  }

  /**
   * Delays an operation until its delays have passed or are healed.
   * @throws Error if a rule makes it fail
   */
  private async disturb(method: Method, target: Target): Promise<void> {
    for (const rule of this.matching(method, target)) {
      const { action } = rule;
      if (action.$case === "delayMs" && this.hit(rule)) {
        await sleep(this.deps.clock, action.value, rule.healed);
      }
      if (action.$case === "errno" && this.hit(rule)) throw errnoException(method, -action.value);
    }
  }

  /**
   * Applies the rules to a read. The kernel repeats a failed read once. If that had another chance,
   * 10 percent would become 1 percent.
   */
  private async read(request: RequestOf<"read">): Promise<Buffer> {
    const { handle, offset } = request;
    const failed = this.failedReads.get(handle);
    this.failedReads.delete(handle);
    if (failed?.offset === offset) throw failed.error;
    await this.disturb("read", request).catch((error) => {
      this.failedReads.set(handle, { offset, error });
      throw error;
    });
    return this.changeData("read", request, await this.inner.read(request));
  }

  /**
   * Returns a file's attributes, with a new modification time if a rule affects its reads. Before
   * each read(2), the kernel gets the attributes by the file's handle, and drops the cached pages
   * if the modification time has changed (FUSE_AUTO_INVAL_DATA). A new time thus makes the read
   * reach the rules. stat(2) passes no handle, and so never sees that time. Direct I/O would be
   * simpler, but it makes shared mmap(2) fail.
   */
  private async revalidate(request: RequestOf<"getattr">): Promise<CachedAttributes> {
    const result = this.changeAttributes("getattr", request, await this.inner.getattr(request));
    if (!this.matching("read", request).some(({ action }) => action.$case !== "attributes")) {
      return result;
    }
    return {
      ...result,
      attributes: {
        ...result.attributes,
        mtimeNs: result.attributes.mtimeNs + ++this.cacheGeneration,
      },
    };
  }

  private changeAttributes<Result extends CachedAttributes>(
    method: Method,
    target: Target,
    result: Result,
  ): Result {
    let { attributes } = result;
    for (const rule of this.matching(method, target)) {
      if (rule.action.$case === "attributes" && this.hit(rule)) {
        attributes = overridden(attributes, rule.action.value);
      }
    }
    const mayCache = ![...this.deps.rules].some((rule) =>
      CACHED_METHODS.some((cached) => rule.hasMethod(cached)),
    );
    return { ...result, attributes, cacheMs: mayCache ? result.cacheMs : 0 };
  }

  private changeData(method: Method, target: Target, data: Buffer): Buffer {
    for (const rule of data.length > 0 ? this.matching(method, target) : []) {
      if (rule.action.$case === "mistake" && this.hit(rule)) {
        corruptData(data, rule.action.value, this.deps.random);
      }
    }
    return data;
  }

  /** Returns whether a file needs another block to reach this size. */
  private async grows({ inode }: Target, size: number): Promise<boolean> {
    const { attributes } = await this.inner.getattr({ inode, handle: undefined });
    return Math.ceil(size / BLOCK_BYTES) > Math.ceil(Number(attributes.size) / BLOCK_BYTES);
  }

  /**
   * Checks that no rule makes the disk full for a write to this target.
   * @throws Error ENOSPC if a rule makes the disk full
   */
  private requireSpace(target: Target): void {
    const isFull = this.matching("write", target).some(
      (rule) => rule.action.$case === "full" && this.hit(rule),
    );
    if (isFull) throw errnoException("write", -os.errno.ENOSPC);
  }
}
