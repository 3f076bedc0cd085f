import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Namespaced, Obj } from "../../types.ts";

export type IngressClass = Obj<k8s.V1IngressClass>;
export const IngressClasses = resourceType<IngressClass>(
  "networking.k8s.io",
  "v1",
  "ingressclasses",
  "IngressClass",
  { namespaced: false },
);

export type Ingress = Namespaced<Obj<k8s.V1Ingress>>;
export const Ingresses = resourceType<Ingress>("networking.k8s.io", "v1", "ingresses", "Ingress");

export type IPAddress = Obj<k8s.V1IPAddress>;
export const IPAddresses = resourceType<IPAddress>(
  "networking.k8s.io",
  "v1",
  "ipaddresses",
  "IPAddress",
  { namespaced: false },
);

export type NetworkPolicy = Namespaced<Obj<k8s.V1NetworkPolicy>>;
export const NetworkPolicies = resourceType<NetworkPolicy>(
  "networking.k8s.io",
  "v1",
  "networkpolicies",
  "NetworkPolicy",
);

export type ServiceCIDR = Obj<k8s.V1ServiceCIDR>;
export const ServiceCIDRs = resourceType<ServiceCIDR>(
  "networking.k8s.io",
  "v1",
  "servicecidrs",
  "ServiceCIDR",
  { namespaced: false },
);
