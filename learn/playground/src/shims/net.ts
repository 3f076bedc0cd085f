// The subset of node:net that needs no network.
import { parseIp } from "@flotilla/base";

export const isIP = (text: string): 0 | 4 | 6 => {
  const bits = parseIp(text)?.bits;
  return bits === 32 ? 4 : bits === 128 ? 6 : 0;
};
