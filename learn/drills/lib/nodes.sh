# Functions for the causes on nodes and in the control plane. What `flotilla ssh` runs is a script for the node's own shell.
# crictl needs the endpoint, because with containerd the control plane has a runtime of its own.
# A cause in a static pod's manifest needs no `restart`: its repair only takes effect when the kubelet restarts the pod from that file.
# Neither does one in a certificate, if a safeguard checks the file.

# on_nodes NODES SCRIPT: runs a script on each node with `flotilla ssh`, and fails if it fails on one.
on_nodes() {
  for each_node in $1; do flotilla ssh "$each_node" "set -e; $2" || return 1; done
}

# on_control_planes SCRIPT: runs a script on each control plane node with `flotilla ssh`.
on_control_planes() { on_nodes "$controlPlanes" "$1"; }

# on_workers SCRIPT: runs a script on each worker with `flotilla ssh`.
on_workers() { on_nodes "$workers" "$1"; }

# on_any NODES SCRIPT: whether a script succeeds on at least one node.
on_any() {
  for each_node in $1; do
    if flotilla ssh "$each_node" "$2"; then return 0; fi
  done
  return 1
}

# in_manifest COMPONENT REGEX: whether a line of the component's manifest, other than a comment, matches on any control plane node.
in_manifest() { on_any "$controlPlanes" "grep -v '^ *#' /etc/kubernetes/manifests/$1.yaml | grep -qE -- '$2'"; }

# until_exited IDS: prints a script that waits for containers to exit. Polling would start a process each time, so it follows their logs.
# That fails if a container has been removed already, but also if it is running and has no log yet.
until_exited() {
  echo "for id in $1; do"'
    until crictl -r unix:///run/cri.sock logs -f --tail 0 $id >/dev/null 2>&1; do
      running=$(crictl -r unix:///run/cri.sock ps -q)
      case $running in *$id*) sleep 0.2 ;; *) break ;; esac
    done
  done'
}

# edit_manifest COMPONENT SED_SCRIPT: edits /etc/kubernetes/manifests/COMPONENT.yaml with sed on each control plane node.
# It returns when the old containers have exited. An API server would take 30 s for that, so it gets less.
edit_manifest() {
  on_control_planes "
    crictl -r unix:///run/cri.sock ps -q --name '^$1\$' >/run/.flotilla-old
    sed -i '$2' /etc/kubernetes/manifests/$1.yaml"
  on_control_planes "
    old=\$(cat /run/.flotilla-old)
    rm /run/.flotilla-old
    if [ $1 = kube-apiserver ]; then sleep 1; crictl -r unix:///run/cri.sock stop --timeout 1 \$old >/dev/null 2>&1 || :; fi
    $(until_exited '$old')"
}

# wait_until_stopped COMPONENT [NODES]: waits until a static pod has no running container, by default on any control plane node.
wait_until_stopped() {
  on_nodes "${2:-$controlPlanes}" "
    old=\$(crictl -r unix:///run/cri.sock ps -q --name '^$1\$')
    $(until_exited '$old')"
}

# restart_static_pod COMPONENT: runs `crictl stop` on its container on each control plane node. The kubelet starts a new one.
restart_static_pod() {
  on_control_planes "crictl -r unix:///run/cri.sock ps -q --name '^$1\$' | xargs -r crictl -r unix:///run/cri.sock stop --timeout 2 || :"
}

# api_is_up [SECONDS]: whether the API server is ready, and reads from etcd.
api_is_up() { timeout "${1:-7}" kubectl get --raw /readyz >/dev/null && timeout "${1:-7}" kubectl get namespace kube-system >/dev/null; }

# Waits until kubectl works again.
wait_for_api() { until api_is_up 15 2>/dev/null; do sleep 1; done; }

# etcdctl_on NODE ARGUMENT...: runs etcdctl on a control plane node against its member, with kubeadm's client certificate.
etcdctl_on() {
  etcd_node=$1
  shift
  flotilla ssh "$etcd_node" etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt \
    --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key "$@"
}

# Waits until every member of etcd responds again.
wait_for_etcd() {
  for each_node in $controlPlanes; do
    until etcdctl_on "$each_node" --command-timeout=10s alarm list >/dev/null 2>&1; do sleep 0.5; done
  done
}

# pods_are_ready ARGUMENT...: whether `kubectl get pods ARGUMENT...` finds pods, and all are ready and not terminating.
pods_are_ready() {
  pod_states=$(kubectl get pods "$@" -o 'jsonpath={range .items[*]}={.metadata.deletionTimestamp}{.status.conditions[?(@.type=="Ready")].status} {end}')
  [ -n "$pod_states" ] || return 1
  for pod_state in $pod_states; do [ "$pod_state" = =True ] || return 1; done
}

# Whether the four static pods run on each control plane node. Their mirror pods may lag for a minute after an outage.
control_plane_runs() {
  on_control_planes '
    running=$(crictl -r unix:///run/cri.sock ps)
    for component in etcd kube-apiserver kube-scheduler kube-controller-manager; do echo "$running" | grep -q " $component "; done'
}

# expire_certificate NAME: replaces one of kubeadm's certificates with an expired one, on each control plane node.
expire_certificate() {
  on_control_planes "printf 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\ncertificateValidityPeriod: 1ms\n' > /run/kubeadm.yaml
    kubeadm certs renew $1 --config /run/kubeadm.yaml
    rm /run/kubeadm.yaml"
  sleep 1
}

# is_expired NAME: whether one of kubeadm's certificates has expired on any control plane node.
is_expired() { on_any "$controlPlanes" "kubeadm certs check-expiration | grep -q '^$1 .*<invalid>'"; }

# has_identity NODES KUBECONFIG USER: whether the client certificate of a kubeconfig is that user's, on each node.
has_identity() {
  on_nodes "$1" "
    { sed -n 's/^ *client-certificate-data: //p' $2 | base64 -d; sed -n 's/^ *client-certificate: //p' $2 | xargs -r cat; } |
      grep -v -- ----- | base64 -d | grep -qaF $3"
}

# Prints a script for a node, which lists the ways in which its files differ from kubeadm's secure defaults.
weaknesses_script() {
  cat <<'EOF'
  (
    set +e
    cd /etc/kubernetes
    find . /var/lib/kubelet/pki -type f -name '*.key' -perm -004 | sed 's/$/ is readable by everybody/'
    sha256sum pki/*.key pki/etcd/*.key | sort | cut -c 1-64 | uniq -d | sed 's/.*/two identities share a key/'
    if [ -e pki/ca.key ] && ! grep -rq -e etcd -e kube-apiserver manifests; then echo "a worker has the key of the CA"; fi

    for file in kubelet.conf $(grep -ho '/etc/kubernetes/[^ /]*$' manifests/*.yaml | sort -u); do
      grep -H 'insecure-skip-tls-verify: true' $file
      { sed -n 's/^ *client-certificate-data: //p' $file | base64 -d; sed -n 's/^ *client-certificate: //p' $file | xargs -r cat; } |
        grep -v -- ----- | base64 -d | grep -qaE 'system:masters|kubeadm:cluster-admins' && echo "$file is an administrator"
    done

    for rule in kube-apiserver:NodeRestriction etcd:--client-cert-auth=true etcd:--trusted-ca-file; do
      file=manifests/${rule%%:*}.yaml
      if [ -e $file ] && ! grep -v '^ *#' $file | grep -q -- ${rule#*:}; then echo "$file lacks ${rule#*:}"; fi
    done

    kubelet=$(grep -hv '^ *#' /var/lib/kubelet/config.yaml /etc/default/kubelet)
    echo "$kubelet" | grep -qE 'clientCAFile|--client-ca-file' || echo "the kubelet verifies no client certificates"
    echo "$kubelet" | grep -E 'AlwaysAllow|--anonymous-auth=true'
    echo "$kubelet" | grep -A 1 anonymous: | grep -q 'enabled: true' && echo "the kubelet accepts anonymous requests"
    true
  ) 2>/dev/null
EOF
}

# Notes the weaknesses that the nodes have before a drill, which aren't the learner's fault.
note_weaknesses() { on_nodes "$controlPlanes $workers" "$(weaknesses_script) >/var/lib/.flotilla-weaknesses"; }

# Whether no node has a weakness that it didn't have before the drill.
has_no_new_weakness() {
  on_nodes "$controlPlanes $workers" "$(weaknesses_script) |"'
    while read -r weakness; do
      grep -qF -- "$weakness" /var/lib/.flotilla-weaknesses || { echo "$NODE_NAME: $weakness"; exit 1; }
    done'
}

# Runs `etcdctl snapshot save`, and copies the snapshot to /var/lib/etcd-backup on each control plane node.
back_up_etcd() {
  on_control_planes 'mkdir -p /var/lib/etcd-backup'
  etcdctl_on "$controlPlane" --command-timeout=1m snapshot save /var/lib/etcd-backup/snapshot.db
  for each_node in $controlPlanes; do
    [ "$each_node" = "$controlPlane" ] ||
      flotilla ssh "$controlPlane" 'base64 /var/lib/etcd-backup/snapshot.db' | flotilla ssh "$each_node" 'base64 -d >/var/lib/etcd-backup/snapshot.db'
  done
}

# pinned_pod_is_ready: whether the pod of the symptom pinned-pod-down runs on its node. Evicted pods that are left over don't count.
pinned_pod_is_ready() { pods_are_ready -l "app=$pinned" --field-selector "spec.nodeName=$worker,status.phase!=Failed,status.phase!=Succeeded"; }

# Deletes the pod that needs its node's hardware. It uses --force, because a kubelet that is down can't confirm the deletion.
replace_pinned_pod() { kubectl delete pods -l "app=$pinned" --force --grace-period=0; }

# Lets the scheduler choose any node for the pinned pod.
unpin_pod() { kubectl patch deployment "$pinned" --type=json -p '[{"op":"remove","path":"/spec/template/spec/nodeSelector"}]'; }

# in_ipam_directory SCRIPT: runs a script on the worker, where the IPAM plugin keeps its files: below the `dataDir` of the
# CNI configuration, or else below /var/lib/cni/networks.
in_ipam_directory() {
  on_nodes "$worker" '
    directory=$(sed -n "s/.*\"dataDir\": *\"\([^\"]*\)\".*/\1/p" /etc/cni/net.d/*flotilla*)
    cd "${directory:-/var/lib/cni/networks}/flotilla"
    '"$1"
}

# restart_kubelets NODES: runs `systemctl restart kubelet` on each node, and waits until the API server reaches it again.
restart_kubelets() {
  on_nodes "$1" 'systemctl restart kubelet'
  wait_for_kubelets "$1"
}

# wait_for_kubelets NODES: waits until the API server reaches their kubelets.
wait_for_kubelets() {
  for each_node in $1; do
    until timeout 10 kubectl get --raw "/api/v1/nodes/$each_node/proxy/healthz" >/dev/null 2>&1; do sleep 0.3; done
  done
}

# save_node_files NODES: archives their configuration and credentials, for restore_node_files. The archive is compressed, so that a
# learner's grep or find doesn't turn up the healthy files. Snapshots don't include /run.
save_node_files() {
  on_nodes "$1" '
    umask 077
    tar -czf /run/.flotilla-state -C / etc/kubernetes etc/cni/net.d etc/default/kubelet var/lib/kubelet/config.yaml var/lib/kubelet/pki'
}

# restore_node_files NODES: reverts what a cause and the learner have changed in those files, and restarts the components that read them.
# They may have the learner's own work, so it archives them first. A restore leaves /var/log alone, and no export has it.
restore_node_files() {
  on_nodes "$1" '
    [ -f /run/.flotilla-state ] || exit 0
    saved=/run/.flotilla
    rm -rf $saved
    mkdir -m 700 $saved
    tar -xzpf /run/.flotilla-state -C $saved
    cd /
    changed=
    for path in etc/kubernetes etc/cni/net.d etc/default/kubelet var/lib/kubelet/config.yaml var/lib/kubelet/pki; do
      if [ -e $path ] && ! diff -rq $saved/$path $path >/dev/null 2>&1; then changed="$changed $path"; fi
    done
    if [ -n "$changed" ]; then
      undo=$(mktemp /var/log/drill-undo-XXXXXX.tar.gz)
      tar -czf $undo $changed
      echo "undo: $NODE_NAME $undo"
    fi
    find etc/kubernetes etc/cni/net.d -depth | while read -r file; do [ -e "$saved/$file" ] || rm -rf "$file"; done
    # The controller manager exits at each outage of the API. Restarting the kubelet keeps its backoff from growing from drill to drill.
    if [ -e $saved/etc/kubernetes/manifests/kube-controller-manager.yaml ]; then stale="|kubelet"; else stale=; fi
    for file in $(cd $saved && find * -type f && find * -type l); do
      if cmp -s $saved/$file $file && [ $(stat -c %a $saved/$file) = $(stat -c %a $file) ]; then continue; fi
      mkdir -p ${file%/*}
      cp -Pp $saved/$file .restored
      mv .restored $file
      case $file in
        */manifests/* | */pki/apiserver.*) ;;
        */scheduler.conf) stale="$stale|kube-scheduler" ;;
        */controller-manager.conf) stale="$stale|kube-controller-manager" ;;
        # After a long outage of the API, its clients would only try again after their backoff.
        */pki/apiserver*) stale="$stale|kube-apiserver|kube-controller-manager|kube-scheduler" ;;
        */pki/etcd/*) stale="$stale|etcd" ;;
        *) stale="$stale|kubelet" ;;
      esac
    done
    systemctl enable --now container-runtime
    if [ -n "$stale" ]; then
      systemctl stop kubelet
      crictl -r unix:///run/cri.sock ps -q --name "^(${stale#|})\$" | xargs -r crictl -r unix:///run/cri.sock stop --timeout 2 || :
    fi
    systemctl enable --now kubelet
    rm -r $saved /run/.flotilla-state'
  wait_for_api
}

# on_etcd_data SCRIPT: runs a script on each control plane node, with etcd's data directory in $data. Fails if a node has none.
on_etcd_data() {
  on_control_planes '
    paths=$(cat /etc/kubernetes/etcd.yaml /etc/kubernetes/manifests/etcd.yaml 2>/dev/null | sed -nE "s/.*(--data-dir=| path: )//p")
    found=
    for data in $paths; do
      if [ -d "$data/member" ]; then found=yes; '"$1"'; fi
    done
    [ -n "$found" ] || { echo "etcd has no data directory on $NODE_NAME" >&2; exit 1; }'
}
