import { familiarName, parseImageReference } from "@flotilla/oci/reference.ts";
import type { Image } from "../image.ts";
import { AGNHOST } from "./agnhost.ts";
import { BOOTCAMP } from "./bootcamp.ts";
import { DOCKERCOINS } from "./dockercoins.ts";
import { ETCD } from "./etcd.ts";
import { DATABASES, ECHO_SERVER, ELASTICSEARCH, HELLO_APP, HTTP_ECHO, STRESS } from "./examples.ts";
import { LAB_ETCD, LAB_SCRIPTS } from "./lab.ts";
import { HTTPD, NGINX } from "./nginx.ts";
import { REDIS } from "./redis.ts";
import { PAUSE, SHELLS } from "./shells.ts";

/**
 * All images that pods can use in the browser. To add one, write a constant as in nginx.ts and a
 * line here.
 */
export const IMAGES: readonly Image[] = [
  NGINX,
  HTTPD,
  REDIS,
  ...SHELLS,
  PAUSE,
  ...BOOTCAMP,
  AGNHOST,
  ECHO_SERVER,
  ELASTICSEARCH,
  HELLO_APP,
  HTTP_ECHO,
  STRESS,
  ...DATABASES,
  ETCD,
  ...DOCKERCOINS,
  ...LAB_SCRIPTS,
  LAB_ETCD,
];

/** Returns the image with a name such as "nginx:1.29", or undefined if it can't be pulled. */
export function findImage(name: string, images: readonly Image[] = IMAGES): Image | undefined {
  const reference = parseImageReference(name);
  if (!reference) return undefined;
  return images.find(
    ({ names, tags }) =>
      names.includes(familiarName(reference)) && tags.test(reference.tag ?? "latest"),
  );
}
