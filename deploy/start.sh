#!/bin/sh
# The entrypoint (PID 1) of Flotilla's image.
#
#   up [OPTIONS]   a cluster, with the options of `flotilla up`. Its nodes are in this container, unless FLOTILLAD_COMPOSE_CLUSTER is set
#   agent NAME     one node of such a cluster (docker-compose.yml)
#   is-ready       the health check of both
#   pod-node …     one node of a cluster whose nodes are pods in a host cluster (docs/guides/helm.md)
#   COMMAND        any other command in the image
set -u
AGENTS=$FLOTILLA_HOME/flotilla/run/agents
# This file exists once `flotilla up` has finished.
IS_UP=/run/flotilla-is-up
# A copy of /etc/flotilla, where users mount registries.yaml and ca.crt. It is in the volume, so that the nodes have it too.
SETTINGS=$FLOTILLA_HOME/.settings

# Sets up what Docker only provides to privileged containers; this container's capabilities suffice. The network sysctls and cgroups
# are the container's own, and the host's stay out of reach.
own_system() {
  root=/sys/fs/cgroup
  for point in /proc/sys /sys $root $root/*/; do mount -o remount,bind,rw "$point" 2>/dev/null; done
  # Delayed and corrupted packets pass through this device. It gets its own mount, because Flotilla's runtime mounts /dev with nodev.
  [ -e /dev/net/tun ] || { mkdir -p /dev/net && mount -t tmpfs -o mode=755 tmpfs /dev/net && mknod /dev/net/tun c 10 200; }
  # Disk faults need this device. Whether it can be opened is up to the container's device rules.
  [ -e /dev/fuse ] || mknod -m 600 /dev/fuse c 10 229 2>/dev/null
  [ -e $root/cgroup.controllers ] || return 0
  # In cgroup v2, a cgroup that delegates controllers can't contain processes, so all of them are moved.
  mkdir -p $root/init
  # Until controllers are enabled, `docker exec` and health checks add more.
  for _ in 1 2 3; do
    for pid in $(cat $root/cgroup.procs); do echo "$pid" >$root/init/cgroup.procs; done
    echo "+cpu +memory" >$root/cgroup.subtree_control && break
  done 2>/dev/null
}

# Docker grants containers few capabilities by default.
has_rights() {
  unshare --mount --net true 2>/dev/null && return
  cat >&2 <<'TEXT'
This container isn't allowed to create network namespaces and mounts, which a cluster needs. Run it with --privileged, or with these options:
  --cap-add NET_ADMIN --cap-add SYS_ADMIN --cap-add SYS_NICE --cap-add SYS_PTRACE \
  --security-opt seccomp=unconfined --security-opt apparmor=unconfined --device-cgroup-rule "c 10:200 rwm"
TEXT
  return 1
}

cluster_exists() {
  for file in "$FLOTILLA_HOME"/*/cluster.json; do [ -e "$file" ] && return; done
  return 1
}

# Docker Compose keeps restarting a failed container, so only its log can say what to do.
explain_options() {
  case ${FLOTILLA_REMOVAL:-} in *compose*) ;; *) return ;; esac
  echo "No cluster was created. docker-compose.yml takes these options from variables such as FLOTILLA_FAILOVER, which the file .env or your shell sets. Correct them, then run: docker compose up -d" >&2
}

# On an overloaded host, `flotilla up` may time out; a retry resumes it. Other problems need manual action, such as a
# pod that would be lost with its worker, so retries back off.
bring_up() {
  pause=2
  while :; do
    flotilla up "$@" & wait $!
    code=$?
    [ $code = 0 ] && return
    cluster_exists || { explain_options; exit 1; }
    [ $code = 2 ] && return # an option that this cluster can't get any more; the message says so
    sleep $pause & wait $!
    [ $pause -ge 60 ] || pause=$((pause * 2))
  done
}

# The cluster's desired state: the options, and the cluster file that they name.
desired() {
  echo "$*"
  for option; do case $option in --config=*) cat "${option#*=}" ;; esac; done
}

publish_settings() {
  rm -rf "$SETTINGS"
  [ -d /etc/flotilla ] && cp -RL /etc/flotilla "$SETTINGS"
  [ -e "$SETTINGS/registries.yaml" ] && ln -sf "$SETTINGS/registries.yaml" "$FLOTILLA_HOME/registries.yaml"
  trust_ca
}

trust_ca() {
  mkdir -p /etc/ssl/certs && ln -sf "$SETTINGS/ca.crt" /etc/ssl/certs/flotilla-ca.pem
}

whole_cluster() {
  if [ -e "$FLOTILLA_HOME/pki" ] || [ -e "$FLOTILLA_HOME/compose/pki" ]; then
    echo "This volume contains a cluster from an earlier version of docker-compose.yml, which is incompatible. Remove it with: docker compose down -v" >&2
    exit 1
  fi
  own_system
  publish_settings
  rm -f $IS_UP
  # Nodes in containers of their own keep running without this one.
  if [ -n "${FLOTILLAD_COMPOSE_CLUSTER:-}" ]; then trap 'exit 0' TERM INT; else trap 'flotilla stop; exit 0' TERM INT; fi
  # Each command runs in the background, because the shell only handles signals while it waits.
  if cluster_exists; then flotilla start & wait $!; fi
  # Unchanged options aren't reapplied, because a user may have added workers meanwhile.
  last=$FLOTILLA_HOME/last-options
  while :; do
    now=$(desired "$@")
    if ! cluster_exists || [ "$(cat "$last" 2>/dev/null)" != "$now" ]; then bring_up "$@"; fi
    echo "$now" >"$last"
    : >$IS_UP
    # The cluster file may change while the container runs: in Kubernetes it comes from a ConfigMap. PID 1 also
    # inherits orphaned processes, which `wait` reaps.
    sleep 10 & wait $!
  done
}

# Runs a node's main process. Everything else in the container is killed when that exits.
single_node() {
  own_system
  "$@" &
  pid=$!
  trap 'kill $pid; wait $pid; exit 0' TERM INT
  wait $pid # this also reaps the orphaned processes that PID 1 inherits
}

case "${1:-up}" in up | agent | pod-node)
  has_rights || exit 1
  # With cgroup v1, processes see the host's cgroup paths. From here on they see them relative to this container.
  if [ -e /sys/fs/cgroup/memory ] && [ -z "${FLOTILLA_OWN_VIEW:-}" ]; then FLOTILLA_OWN_VIEW=yes exec unshare --cgroup "$0" "$@"; fi
esac

case "${1:-up}" in
  up)
    [ $# -gt 0 ] && shift
    # Tracing ends when the variable that has turned it on is gone.
    if [ -z "${FLOTILLA_TRACING:-}" ] && grep -qs -e --tracing= "$FLOTILLA_HOME/last-options"; then set -- --tracing=off "$@"; fi
    whole_cluster "$@" ${FLOTILLA_TRACING:+"--tracing=$FLOTILLA_TRACING"} ${FLOTILLA_RUNTIME:+"--runtime=$FLOTILLA_RUNTIME"} ${FLOTILLA_FROM:+"--from=$FLOTILLA_FROM"} \
      ${FLOTILLA_ALLOW_HOST_ACCESS:+--allow-host-access}
    ;;
  agent)
    [ -d /etc/flotilla ] || ln -sfT "$SETTINGS" /etc/flotilla
    trust_ca
    single_node node --max-semi-space-size=4 --max-old-space-size=64 --v8-pool-size=1 --use-openssl-ca \
      /opt/flotilla/dist/node-agent.mjs --container --name="$2" --socket-dir="$AGENTS"
    ;;
  is-ready)
    read -r name </etc/hostname
    [ -e $IS_UP ] || [ -e "$AGENTS/$name.ready" ]
    ;;
  pod-node)
    shift
    single_node node --max-old-space-size=256 /opt/flotilla/dist/bootstrap.mjs pod "$@"
    ;;
  *) exec "$@" ;;
esac
