#!/bin/sh
# The entrypoint (PID 1) of Flotilla's image.
#
#   up [OPTIONS]   a cluster, with the options of `flotilla up`. Its nodes are in this container, unless FLOTILLAD_COMPOSE_CLUSTER is set
#   agent NAME     one node of such a cluster (docker-compose.yml)
#   wait-until-up  the health check of `up` in docker-compose.yml
#   is-ready       the health check of `agent`
#   prepare        only sets up the container for clusters (.devcontainer/devcontainer.json)
#   COMMAND        any other command in the image
set -u
AGENTS=$FLOTILLA_HOME/flotilla/run/agents
# This file exists once `flotilla up` has finished.
IS_UP=/run/flotilla-is-up
# Under Docker Compose, this one exists once an attempt has failed.
HAS_FAILED=/run/flotilla-has-failed
LAST_OPTIONS=$FLOTILLA_HOME/last-options
WORKSPACE=/workspace
# A copy of /etc/flotilla, where users mount registries.yaml and ca.crt. It is in the volume, so that the nodes have it too.
SETTINGS=$FLOTILLA_HOME/.settings
# This file exists after a health check has passed. It is in memory, so a start of the container or of its node removes it.
WAS_HEALTHY=/dev/shm/.flotilla-was-healthy
FORWARDING=/proc/sys/net/ipv4/ip_forward

# Sets up what Docker only provides to privileged containers; this container's capabilities suffice. The network sysctls and cgroups
# are the container's own, and the host's stay out of reach.
own_system() {
  root=/sys/fs/cgroup
  for point in /sys $root $root/*/; do
    if [ -d "$point" ] && ! [ -w "$point" ]; then mount -o remount,bind,rw "$point"; fi
  done
  # Without cgroups, limits aren't enforced, and `flotilla up` warns about that. Without sysctls, there is no network.
  [ -w $FORWARDING ] || mount -o remount,bind,rw /proc/sys
  [ -w $FORWARDING ] || { explain_rights "change its network's sysctls"; return 1; }
  # Delayed and corrupted packets pass through this device. It gets its own mount, because Flotilla's runtime mounts /dev with nodev.
  [ -e /dev/net/tun ] || { mkdir -p /dev/net && mount -t tmpfs -o mode=755 tmpfs /dev/net && mknod /dev/net/tun c 10 200; }
  # Disk faults and the workspace need this device. Whether it can be opened is up to the container's device rules.
  [ -e /dev/fuse ] || mknod -m 600 /dev/fuse c 10 229
  [ -e $root/cgroup.controllers ] || return 0
  # In cgroup v2, a cgroup that delegates controllers can't contain processes, so all of them are moved.
  mkdir -p $root/init
  # Until controllers are enabled, `docker exec` and health checks add more.
  for _ in 1 2 3; do
    for pid in $(cat $root/cgroup.procs); do echo "$pid" >$root/init/cgroup.procs; done
    echo "+cpu +memory" >$root/cgroup.subtree_control && return
  done 2>/dev/null
  echo "Warning: the cgroup controllers cpu and memory can't be enabled. This container has: $(cat $root/cgroup.controllers)" >&2
}

# Docker grants containers few capabilities by default.
has_rights() {
  unshare --mount --net true && return
  explain_rights "create network namespaces and mounts"
  return 1
}

explain_rights() {
  echo "This container isn't allowed to $1, which a cluster needs. Run it with --privileged, or with these options:" >&2
  cat >&2 <<'TEXT'
  --cap-add NET_ADMIN --cap-add SYS_ADMIN --cap-add SYS_NICE --cap-add SYS_PTRACE \
  --security-opt seccomp=unconfined --security-opt apparmor=unconfined --device-cgroup-rule "c 10:200 rwm"
TEXT
}

cluster_exists() {
  for file in "$FLOTILLA_HOME"/*/cluster.json; do [ -e "$file" ] && return; done
  return 1
}

# On an overloaded host, `flotilla up` may time out; a retry resumes it. Other problems need manual action, such as a
# pod that would be lost with its worker, so retries back off.
bring_up() {
  pause=2
  while :; do
    flotilla up "$@" & wait $!
    code=$?
    [ $code = 0 ] && return
    cluster_exists || exit 1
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
  if [ -n "${FLOTILLAD_COMPOSE_CLUSTER:-}" ]; then
    . /opt/flotilla/compose.sh
    compose_cluster "$@" # never returns
  fi
  own_system || exit 1
  publish_settings
  trap 'flotilla stop; exit 0' TERM INT
  # Each command runs in the background, because the shell only handles signals while it waits.
  if cluster_exists; then flotilla start & wait $!; fi
  # Unchanged options aren't reapplied, because a user may have added workers meanwhile.
  while :; do
    now=$(desired "$@")
    if ! cluster_exists || [ "$(cat "$LAST_OPTIONS" 2>/dev/null)" != "$now" ]; then bring_up "$@"; fi
    echo "$now" >"$LAST_OPTIONS"
    : >$IS_UP
    # The cluster file may change while the container runs: in Kubernetes it comes from a ConfigMap. PID 1 also
    # inherits orphaned processes, which `wait` reaps.
    sleep 10 & wait $!
  done
}

# Runs a node's main process. Everything else in the container is killed when that exits.
single_node() {
  own_system || exit 1
  "$@" &
  pid=$!
  trap 'kill $pid; wait $pid; exit 0' TERM INT
  wait $pid # this also reaps the orphaned processes that PID 1 inherits
}

is_node_ready() {
  # The last one is for a container that isn't a node of the cluster, and so still has the volume.
  [ -e $IS_UP ] || [ -e /run/flotilla/node/ready ] || [ -e "$AGENTS/$(cat /etc/hostname)/ready" ]
}

# Runs a health check's command. To start a check, Docker needs more CPU time than an idle node does in those five seconds. So once
# Docker knows that the container is healthy, a check lasts five minutes, unless the command fails earlier.
check_health() {
  if rm $WAS_HEALTHY 2>/dev/null; then
    for _ in $(seq 60); do "$@" && sleep 5 || return; done
  fi
  "$@" || return
  touch $WAS_HEALTHY || true # without the file, the checks are only more frequent
}

case "${1:-up}" in up | agent)
  rm -f $IS_UP $HAS_FAILED
  has_rights || exit 1
  # With cgroup v1, processes see the host's cgroup paths. From here on they see them relative to this container.
  if [ -e /sys/fs/cgroup/memory ] && [ -z "${FLOTILLA_OWN_VIEW:-}" ]; then FLOTILLA_OWN_VIEW=yes exec unshare --cgroup "$0" "$@"; fi
esac

case "${1:-up}" in
  up)
    [ $# -gt 0 ] && shift
    # Tracing ends when the variable that has turned it on is gone.
    if [ -z "${FLOTILLA_TRACING:-}" ] && grep -qs -e --tracing= "$LAST_OPTIONS"; then set -- --tracing=off "$@"; fi
    case ${FLOTILLA_ALLOW_HOST_ACCESS:-} in 1 | true | yes) set -- "$@" --allow-host-access ;; esac
    case ${FLOTILLA_BLANK:-} in 1 | true | yes) set -- "$@" --blank ;; esac
    whole_cluster "$@" ${FLOTILLA_TRACING:+"--tracing=$FLOTILLA_TRACING"} ${FLOTILLA_RUNTIME:+"--runtime=$FLOTILLA_RUNTIME"} ${FLOTILLA_FROM:+"--from=$FLOTILLA_FROM"}
    ;;
  agent)
    # The agent gives this container the node's root file system. It keeps the image and the volume in a mount namespace of its own.
    single_node unshare --mount --propagation=unchanged node --max-semi-space-size=4 --max-old-space-size=64 --use-openssl-ca \
      /opt/flotilla/dist/node-agent.mjs --container-pid=$$ --name="$2" --socket-dir="$AGENTS"
    ;;
  wait-until-up)
    until [ -e $IS_UP ]; do
      if [ -e $HAS_FAILED ]; then echo "The start has failed. For the reason, run: docker compose logs flotilla"; exit 1; fi
      sleep 1
    done
    check_health test -e $IS_UP
    ;;
  is-ready) check_health is_node_ready ;;
  prepare) has_rights && own_system ;;
  *) exec "$@" ;;
esac
