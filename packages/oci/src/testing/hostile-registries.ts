import type { IncomingMessage, ServerResponse } from "node:http";
import { computeDigest, type TestImage } from "./images.ts";

/** The name of the hostile registry, and of another host that belongs to the attacker. */
export const REGISTRY = "registry.example";
export const OTHER = "other.example";
/** A name of the attacker that resolves to 127.0.0.1. */
export const LOOPBACK = "loopback.example";

/** A registry that attacks its clients. Every hostname except localhost resolves to it. */
export interface HostileRegistry {
  /** The advisories about this attack, if there are some, and what the registry tries. */
  name: string;
  /** Responds to a request, or returns false to let the correct response through. */
  misbehave: (request: IncomingMessage, response: ServerResponse, image: TestImage) => boolean;
  refused: RegExp;
}

const isBlob = (request: IncomingMessage) => request.url!.includes("/blobs/");
const isManifest = (request: IncomingMessage) => request.url!.includes("/manifests/");
const redirect = (response: ServerResponse, location: string) =>
  void response.writeHead(307, { location }).end();
const sendManifest = (
  request: IncomingMessage,
  response: ServerResponse,
  text: string | Buffer,
) => {
  if (!isManifest(request)) return false;
  response.writeHead(200).end(text);
  return true;
};
const redirected = (location: string) => (request: IncomingMessage, response: ServerResponse) => {
  if (!isBlob(request)) return false;
  redirect(response, location);
  return true;
};
const unauthorized = (response: ServerResponse, challenge: string) => {
  response.writeHead(401, { "www-authenticate": challenge }).end("{}");
  return true;
};

export const HOSTILE_REGISTRIES: readonly HostileRegistry[] = [
  {
    name: "CVE-2020-15157: another host, to which a blob is redirected, asks for the registry's password",
    misbehave: (request, response) => {
      if (request.headers.host === OTHER) return unauthorized(response, 'Basic realm="x"');
      return redirected(`http://${OTHER}/blobs/x`)(request, response);
    },
    refused: /pull access denied/,
  },
  {
    name: "a blob is redirected to the metadata service of a cloud",
    misbehave: redirected("http://169.254.169.254/latest/meta-data/iam"),
    refused: /redirects to http:\/\/169\.254\.169\.254, which is a local address/,
  },
  {
    name: "a blob is redirected to a service on localhost",
    misbehave: redirected("http://127.0.0.1:7070/"),
    refused: /a local address/,
  },
  {
    name: "the same, by IPv6",
    misbehave: redirected("http://[::ffff:127.0.0.1]:7070/"),
    refused: /a local address/,
  },
  {
    name: "the same, by name",
    misbehave: redirected("http://localhost:7070/"),
    refused: /a local address/,
  },
  {
    name: "the same, by a name of the attacker",
    misbehave: redirected(`http://${LOOPBACK}:7070/`),
    refused: /leads to loopback\.example \(127\.0\.0\.1\), which is a local address/,
  },
  {
    name: "the token server's name resolves to localhost",
    misbehave: (_, response) => unauthorized(response, `Bearer realm="http://${LOOPBACK}/act"`),
    refused: /a local address/,
  },
  {
    name: "the token server is a service on localhost",
    misbehave: (_, response) =>
      unauthorized(response, 'Bearer realm="http://127.0.0.1:7070/act",service="x"'),
    refused: /a local address/,
  },
  {
    name: "a blob is redirected to a file",
    misbehave: redirected("file:///etc/shadow"),
    refused: /redirects to file:/,
  },
  {
    name: "a redirect loop",
    misbehave: redirected(`http://${REGISTRY}/v2/x/blobs/again`),
    refused: /stopped after 10 redirects/,
  },
  {
    name: "CVE-2021-41190: a manifest that is an image and an index at once",
    misbehave: (request, response, { manifest }) =>
      sendManifest(
        request,
        response,
        JSON.stringify({
          ...JSON.parse(manifest),
          manifests: [{ digest: computeDigest("x"), size: 1 }],
        }),
      ),
    refused: /ambiguous/,
  },
  {
    name: "a manifest that fills the memory",
    misbehave: (request, response) =>
      sendManifest(request, response, Buffer.alloc(9 * 1024 * 1024, " ")),
    refused: /longer than 8388608 bytes/,
  },
  {
    name: "a digest that is a path",
    misbehave: (request, response, { manifest }) =>
      sendManifest(request, response, manifest.replace(/sha256:[0-9a-f]{64}/, "sha256:../../../x")),
    refused: /not by a sha256 digest/,
  },
  {
    name: "a layer with other contents than its digest says",
    misbehave: (request, response, { manifest }) => {
      const { layers } = JSON.parse(manifest) as { layers: { digest: string; size: number }[] };
      if (!request.url!.endsWith(layers[0]!.digest)) return false;
      response.writeHead(200).end(Buffer.alloc(layers[0]!.size, "x"));
      return true;
    },
    refused: /unexpected commit digest/,
  },
  {
    name: "an oversized layer",
    misbehave: (request, response, { manifest }) => {
      const { layers } = JSON.parse(manifest) as { layers: { digest: string; size: number }[] };
      if (!request.url!.endsWith(layers[0]!.digest)) return false;
      response.writeHead(200).end(Buffer.alloc(layers[0]!.size + 1, "x"));
      return true;
    },
    refused: /is larger than/,
  },
];
