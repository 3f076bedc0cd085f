# Functions for `claims`: what the hints and the debrief say that a learner sees. A message is quoted as upstream's component prints it.

# shows REGEX COMMAND...: whether a line of the command's output or errors matches. Its exit code doesn't matter.
shows() {
  wanted=$1
  shift
  seen=$("$@" 2>&1) || :
  printf '%s\n' "$seen"
  printf '%s\n' "$seen" | grep -qE -e "$wanted"
}

# lacks REGEX COMMAND...: whether the command succeeds, and no line of its output matches.
lacks() {
  unwanted=$1
  shift
  seen=$("$@") || return 1
  printf '%s\n' "$seen"
  ! printf '%s\n' "$seen" | grep -qE -e "$unwanted"
}

# has_status APP REGEX: whether a row of `kubectl get pods` matches.
has_status() { shows "$2" kubectl get pods -l "app=$1"; }

# has_event KIND REASON REGEX: whether the message of such an event matches.
has_event() { shows "$3" kubectl get events --field-selector "involvedObject.kind=$1,reason=$2" -o 'jsonpath={range .items[*]}{.message}{"\n"}{end}'; }

# Whether a pod of the API is Pending, and has no events.
is_pending_without_events() {
  pending=$(kubectl get pods -l "app=$api" --field-selector status.phase=Pending -o 'jsonpath={.items[0].metadata.name}') &&
    lacks . kubectl get events --field-selector "involvedObject.name=$pending" -o name
}

# has_replica_sets COUNT: whether the API has that many.
has_replica_sets() { [ "$(kubectl get replicasets -l "app=$api" -o name | wc -l)" -eq "$1" ]; }

# app_logs APP REGEX: whether a line in the logs of a component's pods matches, after the page has been loaded.
app_logs() {
  page >/dev/null 2>&1 || :
  shows "$2" kubectl logs -l "app=$1" --all-containers --ignore-errors --tail=20
}

# fetch_from CLIENT URL: requests a URL from a pod. The client is as in `kubectl exec`.
fetch_from() { kubectl exec "$1" -- timeout 3 wget -qO- "$2"; }

# resolve_in CLIENT SERVICE: looks up the name of a Service in a pod.
resolve_in() { kubectl exec "$1" -- timeout 4 nslookup "$2.$namespace.svc.cluster.local"; }

cluster_ip() { field "service/$1" '{.spec.clusterIP}'; }

# pod_ip APP: prints the address of a component's first running pod.
pod_ip() { kubectl get pods -l "app=$1" --field-selector status.phase=Running -o 'jsonpath={.items[0].status.podIP}'; }

# Prints the log of a Job from the report's template. The first call creates it, without an owner.
report_log() {
  kubectl get job test >/dev/null 2>&1 ||
    kubectl create job test --from=cronjob/report --dry-run=client -o yaml | sed '/^  ownerReferences:/,/^    uid:/d' | kubectl create -f -
  kubectl logs -l job-name=test --all-containers
}

# Runs the first step of the release pipeline, as its ServiceAccount.
run_pipeline() { kubectl set env "deployment/$api" BUILD=next --dry-run=server "--as=system:serviceaccount:$namespace:deployer"; }

logs_as_dana() { kubectl logs "$db-0" --as=dana "--as-group=$team-on-call"; }

try_drain() {
  kubectl drain "$(kubectl get pods -l "app=$api" -o 'jsonpath={.items[0].spec.nodeName}')" "--pod-selector=app=$api" --dry-run=server --timeout=2s
}

# Prints the log of a pod on the worker.
worker_pod_log() {
  kubectl logs -n kube-system --tail=1 "$(kubectl get pods -n kube-system -l k8s-app=kube-proxy --field-selector "spec.nodeName=$worker" -o name)"
}

# node_shows NODE REGEX SCRIPT: whether a line that a script prints on a node matches.
node_shows() { shows "$2" flotilla ssh "$1" "export CONTAINER_RUNTIME_ENDPOINT=unix:///run/cri.sock; $3"; }

# Whether the output of the last `shows` has no JavaScript stack trace, with which no upstream component reports a mistake.
had_no_stack_trace() { ! printf '%s\n' "$seen" | grep -E '(^|\\n) +at .*:[0-9]+:[0-9]+'; }

# component_logs COMPONENT REGEX: whether a line in the log of a static pod's latest container matches, on any control
# plane node. Only the leader logs some errors.
component_logs() {
  for logging in $controlPlanes; do
    if node_shows "$logging" "$2" "crictl logs --tail 500 \$(crictl ps -a -q --name '^$1\$' | head -n 1)"; then
      had_no_stack_trace
      return
    fi
  done
  return 1
}

# kubelet_logs NODE REGEX: whether a line in the kubelet's recent journal matches.
kubelet_logs() { node_shows "$1" "$2" 'journalctl -u kubelet -n 150' && had_no_stack_trace; }

# has_no_container REGEX: whether no running container on the control plane node has such a name.
has_no_container() { lacks "$1" flotilla ssh "$controlPlane" 'crictl -r unix:///run/cri.sock ps'; }

node_is() { shows "^$1 +$2 " kubectl get node "$1"; }
