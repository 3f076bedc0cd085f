import { UsageError } from "@flotilla/shell";
import type { ContainerProgram } from "../image.ts";

const UNITS: Readonly<Record<string, number>> = {
  "": 1,
  k: 2 ** 10,
  K: 2 ** 10,
  M: 2 ** 20,
  G: 2 ** 30,
};

/**
 * A `dd` that only supports the usual way to allocate memory: `dd if=/dev/zero of=/dev/null bs=SIZE
 * count=N`, whose buffer has that size.
 */
export const dd: ContainerProgram = {
  names: ["dd"],
  async run(process, api) {
    const operands = new Map(process.args.map((arg) => [arg.split("=")[0], arg.split("=")[1]]));
    const [, size, unit = ""] = /^(\d+)([kKMG]?)$/.exec(operands.get("bs") ?? "512") ?? [];
    const count = operands.get("count") ?? "";
    if (
      operands.get("if") !== "/dev/zero" ||
      operands.get("of") !== "/dev/null" ||
      size === undefined ||
      !/^\d+$/.test(count)
    ) {
      throw new UsageError("only dd if=/dev/zero of=/dev/null bs=SIZE count=N is possible here");
    }
    api.setMemory(process, Number(size) * (UNITS[unit] ?? 1));
    await process.sleep(1);
    process.errors.write(`${count}+0 records in\n${count}+0 records out\n`);
    return 0;
  },
};
