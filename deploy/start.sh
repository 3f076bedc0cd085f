#!/bin/sh
# The entrypoint (PID 1) of Flotilla's image.
#
#   up [OPTIONS]   a whole cluster in this container; the options are those of `flotilla up`
#   pod-node …     one node of a cluster whose nodes are pods in a host cluster (docs/guides/helm.md)
#   switch NAME    the power switch of one of the cluster's nodes (see docker-compose.yml)
#   COMMAND        any other command in the image
set -u
PIPES=$FLOTILLAD_SWITCHES_DIR

# Sets up what Docker only provides to privileged containers; this container's capabilities suffice. The network sysctls and cgroups
# are the container's own, and the host's stay out of reach.
own_system() {
  root=/sys/fs/cgroup
  for point in /proc/sys /sys $root $root/*; do mount -o remount,bind,rw "$point" 2>/dev/null; done
  # Delayed and corrupted packets pass through this device.
  [ -e /dev/net/tun ] || { mkdir -p /dev/net && mknod /dev/net/tun c 10 200; }
  [ -e $root/cgroup.controllers ] || return 0
  # In cgroup v2, a cgroup that delegates controllers can't contain processes, so all of them are moved.
  mkdir -p $root/init
  while read -r pid; do echo "$pid" >$root/init/cgroup.procs; done <$root/cgroup.procs 2>/dev/null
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
  echo "No cluster was created. docker-compose.yml takes these options from variables such as FLOTILLA_WORKERS, which the file .env or your shell sets. Correct them, then run: docker compose up -d" >&2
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

whole_cluster() {
  if [ -e "$FLOTILLA_HOME/pki" ] || [ -e "$FLOTILLA_HOME/compose/pki" ]; then
    echo "This volume contains a cluster from an earlier version of docker-compose.yml, which is incompatible. Remove it with: docker compose down -v" >&2
    exit 1
  fi
  own_system
  trap 'flotilla stop; exit 0' TERM INT
  # Each command runs in the background, because the shell only handles signals while it waits.
  if cluster_exists; then flotilla start & wait $!; fi
  # Unchanged options aren't reapplied, because a user may have added workers meanwhile.
  last=$FLOTILLA_HOME/last-options
  while :; do
    now=$(desired "$@")
    if ! cluster_exists || [ "$(cat "$last" 2>/dev/null)" != "$now" ]; then bring_up "$@"; fi
    echo "$now" >"$last"
    # The cluster file may change while the container runs: in Kubernetes it comes from a ConfigMap. PID 1 also
    # inherits orphaned processes, which `wait` reaps.
    sleep 10 & wait $!
  done
}

# PID 1 inherits orphaned processes, which `wait` reaps.
single_node() {
  own_system
  node --max-old-space-size=256 /opt/flotilla/dist/bootstrap.mjs pod "$@" &
  pid=$!
  # Everything else in the container is killed when this process exits.
  trap 'kill $pid; wait $pid; exit 0' TERM INT
  while kill -0 $pid 2>/dev/null; do sleep 2 & wait $!; done
  wait $pid
}

# flotillad reads the pipe (cluster/flotillad/src/switches). The kernel closes it when this container exits for any reason.
power_switch() {
  pipe=$PIPES/$1
  connect() { [ -p "$pipe" ] || mkfifo "$pipe"; exec 3<>"$pipe"; }
  trap 'printf 0 >&3; while [ -p "$pipe" ]; do sleep 0.2; done; exit 0' TERM INT
  connect
  printf 1 >&3
  while sleep 1 & wait $!; do
    [ -p "$pipe" ] || connect
    printf . >&3
  done
}

case "${1:-up}" in
  up)
    has_rights || exit 1
    # With cgroup v1, processes see the host's cgroup paths. From here on they see them relative to this container.
    if [ -e /sys/fs/cgroup/memory ] && [ -z "${FLOTILLA_OWN_VIEW:-}" ]; then FLOTILLA_OWN_VIEW=yes exec unshare --cgroup "$0" "$@"; fi
    [ $# -gt 0 ] && shift
    whole_cluster "$@" ${FLOTILLA_RUNTIME:+"--runtime=$FLOTILLA_RUNTIME"}
    ;;
  pod-node)
    # As above.
    if [ -e /sys/fs/cgroup/memory ] && [ -z "${FLOTILLA_OWN_VIEW:-}" ]; then FLOTILLA_OWN_VIEW=yes exec unshare --cgroup "$0" "$@"; fi
    shift
    single_node "$@"
    ;;
  switch) power_switch "$2" ;;
  *) exec "$@" ;;
esac
