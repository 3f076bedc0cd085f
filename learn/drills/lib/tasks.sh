# Functions for the tasks.

# create_workload KIND NAME REPLICAS SCRIPT: creates a Deployment or StatefulSet whose container `main` runs a script.
create_workload() {
  if [ "$1" = StatefulSet ]; then governed="serviceName: $2"; else governed=; fi
  kubectl create -f - <<END
apiVersion: apps/v1
kind: $1
metadata: {name: $2, labels: {app: $2}}
spec:
  replicas: $3
  $governed
  selector: {matchLabels: {app: $2}}
  template:
    metadata: {labels: {app: $2}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - {name: main, image: "lab/shop:v1", command: [sh, -c, "$4"]}
END
  until rolled_out "$1/$2" "$3"; do sleep 0.2; done
}

# create_server NAME PORT [REPLICAS [KIND]]: creates pods that respond with their names.
create_server() { create_workload "${4:-Deployment}" "$1" "${3:-1}" "hostname > /tmp/index.html; exec httpd -f -p $2 -h /tmp"; }

create_sleeper() { create_workload Deployment "$1" 1 'exec sleep 864000'; }

# allow_ingress APP: exempts pods from the namespace's `default-deny`.
allow_ingress() {
  kubectl create -f - <<END
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: $1}
spec: {podSelector: {matchLabels: {app: $1}}, ingress: [{}]}
END
}

# recreate_pods APP: deletes a workload's pods, and returns when they are gone.
recreate_pods() { kubectl delete pods -l "app=$1" --grace-period=1; }

# pods_of WORKLOAD: prints the names of its running pods, whichever labels the learner has given them.
# Terminating ones don't count: they outlast a rollout by their grace period.
pods_of() {
  kubectl get pods -l "$(field "$1" '{.spec.selector.matchLabels}' | tr -d '{}"' | tr : =)" --field-selector status.phase=Running \
    -o 'jsonpath={range .items[*]}{.metadata.deletionTimestamp}pod/{.metadata.name}{"\n"}{end}' | grep ^pod/
}

# recreate_pods_of WORKLOAD: deletes those pods, and returns when they are gone.
recreate_pods_of() { kubectl delete $(pods_of "$1") --grace-period=1; }

# nodes_of WORKLOAD: prints the node of each of its running pods.
nodes_of() { for each_pod in $(pods_of "$1"); do field "$each_pod" '{.spec.nodeName}{"\n"}'; done; }

# runs_sleeper WORKLOAD: whether its container has the image and the command that tasks ask for, with or without a shell.
runs_sleeper() {
  [ "$(pod_field "$1" 'containers[0].image' | sed 's|^docker.io/||')" = lab/shop:v1 ] &&
    field "$1" '{.spec.template.spec.containers[0].command[*]} {.spec.template.spec.containers[0].args[*]}' | tr -s ' ' | grep -qE 'sleep 864000 ?$'
}

# roll_pods WORKLOAD: replaces its pods with those of a new revision, and returns when that is done.
roll_pods() {
  kubectl rollout restart "$1"
  kubectl rollout status "$1" --timeout=90s
}

# remember_pods WORKLOAD: stores its pod spec. `has_same_pods WORKLOAD` says whether that is unchanged.
remember_pods() { remember pods "$(field "$1" '{.spec.template.spec}')"; }
has_same_pods() { [ "$(field "$1" '{.spec.template.spec}')" = "$(recall pods)" ]; }

# requests_mebibytes CLAIM SIZE: whether a claim requests a size such as 10Mi, in any unit.
requests_mebibytes() {
  field "pvc/$1" '{.spec.resources.requests.storage}' | grep -qxE "$2|$((${2%Mi} * 1024))Ki|$((${2%Mi} * 1048576))"
}

# Whether the namespace's RoleBindings only refer to its own Roles.
uses_only_roles() { lacks ClusterRole kubectl get rolebindings -o 'jsonpath={.items[*].roleRef.kind}'; }

# Prints the node that is labeled for maintenance.
node_in_maintenance() { kubectl get nodes -l "$team.example.com/maintenance" -o 'jsonpath={.items[0].metadata.name}'; }

# fetch_host ADDRESS HOST PATH [HEADER]: sends a request for a virtual host, from a pod.
fetch_host() { kubectl exec "$db-0" -- timeout 3 wget -qO- --header "Host: $2" --header "${4:-Accept: */*}" "http://$1$3"; }

# Prints the address of the Ingress controller.
ingress_address() { field service/ingress '{.spec.clusterIP}' -n kube-system; }

# Deletes the namespace's routes. The ingress proxy would stop a minute after the last one in the cluster; this doesn't wait for that.
delete_routes() {
  kubectl delete ingresses,httproutes,gateways --all
  while kubectl get services -n kube-system -o name | grep -q "gateway-$namespace-"; do sleep 0.2; done
  others=$(kubectl get ingresses,gateways --all-namespaces -o name)
  [ -n "$others" ] || kubectl scale deployment ingress -n kube-system --replicas=0
}

# reclaim_volume CLAIM: makes Kubernetes delete the volume that was provisioned for a claim together with that claim.
reclaim_volume() {
  claim_uid=$(field "pvc/$1" '{.metadata.uid}' --ignore-not-found)
  if [ -n "$claim_uid" ] && kubectl get pv "pvc-$claim_uid" >/dev/null 2>&1; then
    kubectl patch pv "pvc-$claim_uid" -p '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}'
  fi
}

# remember KEY VALUE: stores a value for a later script. `recall KEY` prints it.
remember() { kubectl annotate namespace "$namespace" "drill.flotilla.dev/$1=$2"; }
recall() { field "namespace/$namespace" "{.metadata.annotations.drill\\.flotilla\\.dev/$1}" --ignore-not-found; }

# Prints the control plane nodes that have their role's taint.
tainted_control_planes() {
  for each_node in $controlPlanes; do
    if field "node/$each_node" '{.spec.taints[*].key}' | grep -q node-role.kubernetes.io/control-plane; then echo "$each_node"; fi
  done
}
