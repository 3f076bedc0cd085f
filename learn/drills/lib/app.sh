# Functions for the scripts that check and break the shop (../app/app.yaml).

# field OBJECT JSONPATH [FLAG [VALUE]]: prints fields of an object.
field() { kubectl get "$1" -o "jsonpath=$2" ${3:-} ${4:-}; }

# pod_field WORKLOAD PATH: prints a field of a workload's pod spec.
pod_field() { field "$1" "{.spec.template.spec.$2}"; }

# Prints the shop's page, or fails. The request passes through all three components.
page() { timeout 6 kubectl get --raw "/api/v1/namespaces/$namespace/services/$web:http/proxy/"; }

has_order() { page | grep -q "$order"; }

# rolled_out WORKLOAD MINIMUM: whether it has at least MINIMUM replicas, and all are up to date and available.
rolled_out() {
  set -- "$2" $(field "$1" '{.metadata.generation}/{.spec.replicas} {.status.observedGeneration}/{.status.replicas} {.status.replicas} {.status.updatedReplicas} {.status.availableReplicas}')
  [ $# = 6 ] && [ "$2" = "$3" ] && [ "$4" -ge "$1" ] && [ "$5" = "$4" ] && [ "$6" = "$4" ]
}

# is_blocked CLIENT SERVICE: whether a pod's connections to a Service fail. The client is as in `kubectl exec`.
is_blocked() { kubectl exec "$1" -- sh -c "! timeout 1 wget -qO- http://$2:$(field "service/$2" '{.spec.ports[0].port}')/healthz"; }

# would_block QUESTION...: whether the NetworkPolicies would block each of these connections. A question is
# "ingress|egress CLIENT SERVER PORT", and names pods as NAMESPACE/APP, or `internet`.
would_block() { kubectl get networkpolicies,namespaces,pods -o json | policies-block "$@"; }

# variable_in POD NAME: prints an environment variable of a running container. The pod is as in `kubectl exec`.
variable_in() { kubectl exec "$1" -- env | sed -n "s/^$2=//p"; }

# calls_by_name DEPLOYMENT VARIABLE SERVICE: whether the URL in an environment variable names the Service, and DNS resolves that name.
calls_by_name() {
  called=$(variable_in "deployment/$1" "$2" | sed 's|^http://||; s|[:/].*||')
  echo "$called" | grep -qE "^([a-z0-9-]+\.)?$3(\.|$)" &&
    ! pod_field "deployment/$1" 'hostAliases[*].hostnames[*]' | tr ' ' '\n' | grep -qxF "$called"
}

# is_denied ARGUMENT...: whether `kubectl auth can-i` says no.
is_denied() { kubectl auth can-i "$@" | grep -q '^no'; }

# patch_pods WORKLOAD JSON: applies a strategic merge patch to a workload's pod spec.
patch_pods() { kubectl patch "$1" -p '{"spec":{"template":{"spec":'"$2"'}}}'; }

# Waits until the controller has seen the latest spec of a workload.
wait_until_observed() {
  until [ "$(field "$1" '{.status.observedGeneration}')" = "$(field "$1" '{.metadata.generation}')" ]; do sleep 0.1; done
}

# redeploy DEPLOYMENT JSON: changes the pod spec as if the Deployment had been deleted and created again. No old pods keep serving, and
# there is no revision to roll back to.
redeploy() {
  old_sets=$(kubectl get replicasets -l "app=$1" -o name)
  patch_pods "deployment/$1" "$2"
  wait_until_observed "deployment/$1"
  kubectl delete $old_sets
  kubectl delete pods -l "app=$1,pod-template-hash in ($(echo $old_sets | sed 's/[^ ]*-//g; s/ /,/g'))" --wait=false
}

# renew_component web|api|db: replaces a component's pods with ones that work the same, and waits until they are ready.
renew_component() {
  case $1 in
    web) renewed=$web && redeploy "$web" '{"terminationGracePeriodSeconds":4}' ;;
    api) renewed=$api && redeploy "$api" '{"terminationGracePeriodSeconds":4}' ;;
    db) renewed=$db && kubectl delete pod "$db-0" ;;
  esac
  until pods_are_ready -l "app=$renewed"; do sleep 0.2; done
}

# release [JSON]: starts a rolling update of the API to v2, together with a patch of its pod spec.
release() {
  kubectl rollout pause "deployment/$api"
  kubectl set image "deployment/$api" api=lab/shop:v2
  if [ $# = 1 ]; then patch_pods "deployment/$api" "$1"; fi
  kubectl rollout resume "deployment/$api"
}

# Rolls the API back, once its controller has created the new revision.
roll_back() {
  wait_until_observed "deployment/$api"
  kubectl rollout undo "deployment/$api"
}

# replace_pods APP: deletes a component's pods, as an eviction would.
replace_pods() { kubectl delete pods -l "app=$1" --wait=false; }

# Prints the name of one of the API's pods.
api_pod() { kubectl get pods -l "app=$api" -o 'jsonpath={.items[0].metadata.name}'; }

# Prints the node that has the database's volume.
db_node() {
  field "pv/$(field "pvc/data-$db-0" '{.spec.volumeName}')" '{.spec.nodeAffinity.required.nodeSelectorTerms[0].matchExpressions[0].values[0]}'
}

# Whether the report is due every night, and a Job from its template succeeds.
report_runs() {
  [ "$(field cronjob/report '{.spec.suspend}')" = false ] || return 1
  field cronjob/report '{.spec.schedule}' | grep -qE '^(@daily|@midnight|[^ ]+ [^ ]+ \* \* \*)$' || return 1
  [ "$(field cronjob/report '{.spec.concurrencyPolicy}')" != Forbid ] || [ -z "$(field cronjob/report '{.status.active}')" ] || return 1
  kubectl delete job report-check --ignore-not-found
  # If the CronJob owned this Job, it would report it in an event and in its status, which would mislead the learner.
  kubectl create job report-check --from=cronjob/report --dry-run=client -o yaml | sed '/^  ownerReferences:/,/^    uid:/d' | kubectl create -f -
  job_status=0
  # With upstream's kubelet and controllers, a Job with a sidecar takes more than 7 s.
  kubectl wait job/report-check --for=condition=Complete --timeout=12s || job_status=1
  kubectl delete job report-check
  return $job_status
}

# The crude way around a broken DNS.
use_cluster_ips() {
  kubectl set env "deployment/$web" "API_URL=http://$(field "service/$api" '{.spec.clusterIP}')"
  kubectl set env "deployment/$api" "DB_URL=http://$(field "service/$db" '{.spec.clusterIP}')"
}

# create_claim NAME ACCESS_MODE [STORAGE_CLASS]: creates a PersistentVolumeClaim of 10 MiB.
create_claim() {
  kubectl create -f - <<END
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: $1}
spec: {accessModes: [$2], storageClassName: ${3:-null}, resources: {requests: {storage: 10Mi}}}
END
}

# mounting CONTAINER CLAIM PATH: prints a patch of a pod spec that mounts a claim.
mounting() {
  echo '{"volumes":[{"name":"'$2'","persistentVolumeClaim":{"claimName":"'$2'"}}],'
  echo '"containers":[{"name":"'$1'","volumeMounts":[{"name":"'$2'","mountPath":"'$3'"}]}]}'
}

preview_is_empty() {
  left=$(kubectl get configmaps -n "$namespace-preview" -o name) && [ -z "$left" ]
}

# Removes the preview namespace without waiting for its contents.
force_preview() {
  kubectl get namespace "$namespace-preview" -o json | tr -d '\n' | sed 's/"finalizers": *[[][^]]*[]]/"finalizers":[]/' |
    kubectl replace --subresource=finalize -f -
}

# Deletes the preview namespace, and what a forced deletion has left of it.
delete_preview() {
  for left in $(kubectl get configmaps -n "$namespace-preview" -o name); do
    kubectl patch "$left" -n "$namespace-preview" --type=merge -p '{"metadata":{"finalizers":null}}'
  done
  kubectl delete namespace "$namespace-preview" --ignore-not-found
  kubectl delete configmaps,serviceaccounts --all -n "$namespace-preview"
}
