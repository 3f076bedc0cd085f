// The subset of node:zlib that etcd needs: the CRC of its records.
const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? (value >>> 1) ^ 0xedb88320 : value >>> 1;
  return value;
});

export function crc32(data: Uint8Array, start = 0): number {
  let value = ~start;
  for (let at = 0; at < data.length; at++) {
    value = (value >>> 8) ^ TABLE[(value ^ data[at]!) & 255]!;
  }
  return ~value >>> 0;
}
