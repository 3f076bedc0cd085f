# The service `flotilla` of docker-compose.yml. start.sh includes this file, and defines the variables and functions that aren't here.
#
# If the start fails, the container becomes unhealthy, which ends `docker compose up --wait`. It doesn't exit: it is the load balancer
# of a cluster that may still run, and `flotilla doctor` needs it.
MAX_ATTEMPTS=5
CLUSTER=$FLOTILLAD_COMPOSE_CLUSTER

# Commands in the container run as root. bindfs gives the files that they create to the owner of the host's directory, and changes no
# existing file. Docker Desktop does that itself, and shows root as the owner.
share_workspace() {
  user=$(stat -c %u "$WORKSPACE") group=$(stat -c %g "$WORKSPACE")
  [ "$user" = 0 ] && return

  # Without caches, a file that was saved on the host is current immediately.
  bindfs --map="$user/0:@$group/@0" -o attr_timeout=0,entry_timeout=0 "$WORKSPACE" "$WORKSPACE" && cd "$WORKSPACE" && return
  echo "The workspace can't be shared, because that needs FUSE. On the host, run: sudo modprobe fuse" >&2
  echo "With Podman, the containers also need the device /dev/fuse. See docs/guides/docker.md#podman." >&2
  return 1
}

# The CLI and the dashboard both look for reports in .reports.
share_reports() {
  reports=$FLOTILLA_HOME/.reports
  [ -L "$reports" ] || [ -e "$reports" ] || ln -s "$WORKSPACE/reports" "$reports"
}

# Whether a path is free, or is a kubeconfig with nothing but this project's context.
may_replace() {
  [ -L "$1" ] && return 1
  [ -e "$1" ] || return 0
  # Entries in flow style or JSON are the user's.
  [ -f "$1" ] && ! grep -qE '[{,] *name:|"name" *:' "$1" && [ "$(sed -n 's/^[ -]*name: //p' "$1" | sort -u)" = "$context" ]
}

# Projects may share a workspace, and the user may have a kubeconfig.yaml there.
share_kubeconfig() {
  context=compose-${FLOTILLA_PROJECT:-$FLOTILLAD_COMPOSE_API_PORT}
  admin=$FLOTILLA_HOME/$CLUSTER/admin.conf

  for name in kubeconfig.yaml "kubeconfig-$context.yaml"; do
    file=$WORKSPACE/$name
    may_replace "$file" || continue

    # A file that is still valid stays, because the user may have set a namespace in it.
    if ! [ -e "$file" ] || [ "$(print_credentials "$file")" != "$(print_credentials "$admin")" ]; then
      new=$(mktemp "$file.XXXXXX") && sed "s/: flotilla-$CLUSTER\$/: $context/" "$admin" >"$new" && mv -T "$new" "$file" || return
    fi
    echo "For kubectl on the host: ${FLOTILLA_HOST_WORKSPACE%/}/$name"
    return
  done

  echo "Wrote no kubeconfig, because kubeconfig.yaml and $name in the workspace have other contexts." >&2
}

is_blank() {
  grep -q '"blank": *{' "$FLOTILLA_HOME/$CLUSTER/cluster.json"
}

# Blank nodes get a new CA from each `kubeadm init`. `flotilla up` then waits for the API, and updates this container's kubeconfig.
follow_kubeadm() {
  shared=
  while :; do
    ca=$(grep -o '"caHash": *"[^"]*"' "$FLOTILLA_HOME/$CLUSTER/cluster.json")
    if [ "$ca" != "$shared" ]; then run_flotilla up && share_kubeconfig && shared=$ca; fi
    sleep 2 & wait $!
  done
}

print_credentials() {
  grep -oE '(server|-data): .*' "$1" | sort
}

# flotillad only notices removed containers while it runs. This removes the other nodes, when FLOTILLA_WORKERS was lowered.
remove_surplus_workers() {
  record=$FLOTILLA_HOME/last-workers
  if [ -s "$record" ] && [ "$FLOTILLA_WORKERS" -lt "$(cat "$record")" ]; then
    # It is refused, with the code 2, if --scale has overridden the variable.
    # Docker has removed the containers, and the nodes keep their volumes and other data.
    run_flotilla up --workers="$FLOTILLA_WORKERS" --discard || [ $? = 2 ] || return
  fi
  echo "$FLOTILLA_WORKERS" >"$record"
}

run_flotilla() {
  flotilla "$@" --name="$CLUSTER" --timeout="$FLOTILLA_TIMEOUT" & wait $!
}

apply_options() {
  now=$(desired "$@")
  if cluster_exists && [ "$(cat "$LAST_OPTIONS" 2>/dev/null)" = "$now" ]; then
    run_flotilla start
    return
  fi

  # A failed update may have been applied in part, so even the earlier options must be applied again.
  echo "incomplete: $now" >>"$LAST_OPTIONS"
  # The new options may be what repairs a cluster that doesn't start.
  if cluster_exists; then run_flotilla start; fi
  run_flotilla up "$@" && echo "$now" >"$LAST_OPTIONS"
}

report_failure() {
  cat >&2 <<'TEXT'
The start has failed, for the reason above. Options such as --failover come from variables such as FLOTILLA_FAILOVER, in the file .env or
in your shell. After you have corrected a variable or the host, repeat your `docker compose up` with --force-recreate.
TEXT
  : >"$HAS_FAILED"
}

# A retry resumes a start that has timed out on an overloaded host.
start_cluster() {
  for attempt in $(seq $MAX_ATTEMPTS); do
    apply_options "$@" && remove_surplus_workers && { is_blank || share_kubeconfig; } && return
    code=$?
    report_failure
    [ $code = 2 ] && break # an invalid option, or one that this cluster can't get any more
    sleep $((attempt * 20)) & wait $!
  done
  return 1
}

compose_cluster() {
  # The nodes keep running without this container.
  trap 'exit 0' TERM INT

  if own_system && publish_settings && share_workspace && share_reports; then
    start_cluster "$@" && : >"$IS_UP"
  else
    report_failure
  fi

  if [ -e "$IS_UP" ] && is_blank; then follow_kubeadm; fi
  # PID 1 inherits orphaned processes, which `wait` reaps.
  while :; do sleep 10 & wait $!; done
}
