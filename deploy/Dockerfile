# The image of Flotilla, for amd64 and arm64. One container with it runs a whole cluster:
#
#   docker run -d --name flotilla --privileged -p 127.0.0.1:6443:6443 -p 127.0.0.1:7069:7069 -p 127.0.0.1:7080:7080 \
#     flotilla/node:dev up --workers 2
#   docker exec flotilla flotilla kubeconfig > kubeconfig.yaml    # for kubectl; works while the cluster is still starting
#   docker exec flotilla flotilla status                          # every command of `flotilla` works like this
#
# `up` takes the options of `flotilla up`. The API server listens on port 6443, the dashboard on port 7069, and all
# Services and Ingresses on port 7080. The cluster's state is in the volume
# /var/lib/flotilla, and survives `docker stop` and `docker start`. If you publish the API on another host port,
# change the port in the kubeconfig, too. Its certificate is for 127.0.0.1 and localhost.
#
# Where `--privileged` isn't allowed, these are enough: --cap-add NET_ADMIN --cap-add SYS_ADMIN --cap-add SYS_NICE --cap-add SYS_PTRACE
# --security-opt seccomp=unconfined --security-opt apparmor=unconfined --device-cgroup-rule "c 10:200 rwm"
#
# `docker compose up` builds this image where there is none yet. NODE_IMAGE and BASE_IMAGE may name copies of the same images in another
# registry, and KUBECTL_URL and HELM_URL copies of their downloads. `npm test -- --suite image` builds it without Docker Hub.
# If the clone has a file company-ca.pem, the build and the cluster trust its certificates.
ARG NODE_IMAGE=node:26-trixie-slim
ARG BASE_IMAGE=debian:trixie-slim

# When these images can't be pulled: `npm run build -- image` makes Flotilla's image without them.
FROM ${NODE_IMAGE} AS manifests
COPY . /src
RUN mkdir /ca && if [ -e /src/company-ca.pem ]; then cp /src/company-ca.pem /ca/ca.crt; fi \
 && find /src -type f ! -name package.json ! -name package-lock.json ! -name .npmrc ! -name company-ca.pem -delete

# Dependencies have their own layer, which only depends on the manifests, so a source change doesn't reinstall them.
FROM ${NODE_IMAGE} AS bundles
WORKDIR /src
COPY --from=manifests /src ./
RUN [ ! -e company-ca.pem ] || export NODE_EXTRA_CA_CERTS=company-ca.pem; npm install --omit=dev --ignore-scripts --no-save
COPY . .
RUN node tools/build/main.ts

# The image gets the same Node.js as a clone and the npm package. npm verifies it against the hash in the lock file.
# koffi's addon comes from this stage too, because the bundles may be built on another architecture. Otherwise Docker
# reuses their dependencies, as long as the first three steps of both stages are identical.
FROM ${NODE_IMAGE} AS node
WORKDIR /src
COPY --from=manifests /src ./
RUN [ ! -e company-ca.pem ] || export NODE_EXTRA_CA_CERTS=company-ca.pem; npm install --omit=dev --ignore-scripts --no-save
RUN cp node_modules/node-linux-*/bin/node /node \
 && arch=$(node -p process.arch) && mkdir /addon \
 && cp node_modules/@koromix/koffi-linux-$arch/linux_$arch/koffi.node /addon/koffi-linux-$arch.node

FROM ${BASE_IMAGE} AS clients
ARG KUBECTL_URL=https://dl.k8s.io/release
ARG KUBECTL_VERSION=v1.36.3
ARG KUBECTL_SHA256_AMD64=ebbd080e7c2e275093b55915722043257eb24004363e20acb3c4d71919f88336
ARG KUBECTL_SHA256_ARM64=3d86f24401c41ae5a46ac50eef8865fe891d3647d324a0836f6c63757a126e62
COPY --from=manifests /ca /usr/local/share/ca-certificates
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl \
 && case "$(dpkg --print-architecture)" in amd64) sum=$KUBECTL_SHA256_AMD64 ;; arm64) sum=$KUBECTL_SHA256_ARM64 ;; esac \
 && curl -fsSLo /kubectl "$KUBECTL_URL/$KUBECTL_VERSION/bin/linux/$(dpkg --print-architecture)/kubectl" \
 && echo "$sum  /kubectl" | sha256sum -c - && chmod 755 /kubectl
ARG HELM_URL=https://get.helm.sh
ARG HELM_VERSION=v4.2.3
# The checksums of the binaries, not of their archives.
ARG HELM_SHA256_AMD64=aeb4645b9e6658948efa290e28dd23ae75a16fb73f137942f2294fd5c7fcb573
ARG HELM_SHA256_ARM64=01bdd0c90f371968326162daaa427cdd14da2641ded094131afc44fb7a538b62
RUN arch=$(dpkg --print-architecture) && case $arch in amd64) sum=$HELM_SHA256_AMD64 ;; arm64) sum=$HELM_SHA256_ARM64 ;; esac \
 && curl -fsSL "$HELM_URL/helm-$HELM_VERSION-linux-$arch.tar.gz" | tar -xzO "linux-$arch/helm" >/helm \
 && echo "$sum  /helm" | sha256sum -c - && chmod 755 /helm

FROM ${BASE_IMAGE}
# Small tools such as vi and wget come from busybox. Its directory is last on the PATH, so it shadows nothing.
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
    busybox ca-certificates catatonit containernetworking-plugins crun curl docker-registry e2fsprogs iproute2 iptables iputils-ping netbase nftables libatomic1 libcap2-bin libfuse3-4 procps redis-server slirp4netns util-linux \
    docker.io docker-buildx docker-cli docker-compose \
    bash-completion bindfs fuse3 git jq less nano strace sudo \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/* \
 && mkdir /opt/busybox && busybox --install -s /opt/busybox
COPY --from=manifests /ca /etc/flotilla
COPY --from=node /node /usr/local/bin/node
COPY --from=clients /kubectl /helm /usr/local/bin/
COPY --from=bundles /src/dist/*js /opt/flotilla/dist/
# V8's code caches depend on the architecture, so they are built in this stage.
RUN /usr/local/bin/node /opt/flotilla/dist/precompile.mjs
COPY --from=node /addon /opt/flotilla/dist
COPY --from=bundles /src/dist/dashboard /opt/flotilla/dist/dashboard
COPY --from=bundles /src/LICENSE /src/dist/THIRD_PARTY_NOTICES.txt /opt/flotilla/
COPY examples /opt/flotilla/examples
COPY learn/images /opt/flotilla/learn/images
COPY learn/labs /opt/flotilla/learn/labs
COPY learn/drills /opt/flotilla/learn/drills
COPY deploy/monitoring /opt/flotilla/monitoring
COPY deploy/start.sh /opt/flotilla/start.sh
COPY deploy/compose.sh /opt/flotilla/compose.sh
COPY deploy/bashrc /root/.bashrc
COPY deploy/bashrc /etc/flotilla.bashrc
COPY deploy/flotilla.sh /usr/local/bin/flotilla
# deploy/build-image.sh takes the lines from here on for its image too.
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/busybox FLOTILLA_HOME=/var/lib/flotilla
# In the volume, so that kubectl also knows the cluster in a new container.
ENV KUBECONFIG=/var/lib/flotilla/kubeconfig
# flotillad's flags, whichever command starts it. Docker forwards published ports to the container's IP address.
ENV FLOTILLAD_BIND_ADDRESS=0.0.0.0 FLOTILLAD_DASHBOARD_PORT=7069
LABEL io.flotilla.cluster=yes
# Layers of images can't be mounted on top of the container's own layers.
VOLUME /var/lib/flotilla
EXPOSE 6443 7069 7080
# `docker exec flotilla flotilla chaos run examples/chaos/etcd-leader.yaml` finds the file from here.
WORKDIR /opt/flotilla
STOPSIGNAL SIGTERM
ENTRYPOINT ["/opt/flotilla/start.sh"]
CMD ["up"]
