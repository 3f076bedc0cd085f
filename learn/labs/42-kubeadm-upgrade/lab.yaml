apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: kubeadm-upgrade}
spec:
  topic: installation
  level: advanced
  minutes: 35
  shows: nodes
  needs: {controlPlanes: 1, workers: 0, realNodes: true, createsHosts: true}
  values:
    old: [1.33.4]
    new: [1.34.3]
  setUp: |
    refuse() { echo "$1" >&2; exit 1; }
    on() { flotilla ssh --name upgrade-lab "$@"; }

    # add_image NAME PROGRAM [FLAG...]: stands in for an official image, so that no registry is needed.
    add_image() {
      image=$1
      install -D -t image/usr/local/bin "$2"
      shift 2
      flotilla image add --name upgrade-lab $image --path image --env PATH=/usr/local/bin:/bin "$@"
      rm -r image/usr/local
    }

    rm -rf upgrade
    [ $(id -u) = 0 ] || refuse "This lab runs upstream's kubelet, which needs root."
    [ ! -e "$FLOTILLA_HOME/upgrade-lab" ] || refuse "This lab creates the cluster upgrade-lab, which already exists. If you don't need it, run: flotilla down --name upgrade-lab"
    command -v micromamba >/dev/null || refuse "This lab needs micromamba on your PATH, to download two releases of Kubernetes: https://mamba.readthedocs.io"
    busybox=$(command -v busybox) || refuse "This lab needs busybox on your PATH."
    nft=$(PATH=$PATH:/usr/sbin; command -v nft) || refuse "This lab needs nft, from the package nftables."

    mkdir upgrade
    cd upgrade
    for version in $old $new; do
      micromamba create --yes --quiet --prefix "$PWD/$version" --override-channels --channel conda-forge \
        kubernetes-server=$version kubernetes-node=$version etcd=3.4 coredns
    done

    touch created
    flotilla up --name upgrade-lab --blank --upstream $old/bin --control-planes 1 --workers 2
    for node in cp1 worker1 worker2; do
      tar -c -C $new/bin kubeadm kubelet | on $node "mkdir /root/v$new && tar -x -C /root/v$new"
    done

    # What all images have: the dynamic loader, and what kube-proxy needs.
    install -D $nft image/bin/nft
    for file in /etc/protocols $(ldd $nft "$busybox" 2>/dev/null | grep -oE '/[^ ]*\.so[^ ]*'); do install -D $file image$file; done
    for component in kube-apiserver kube-controller-manager kube-scheduler kube-proxy; do
      add_image registry.k8s.io/$component:v$new $new/bin/$component
    done
    for version in $old $new; do
      $version/bin/kubeadm config images list --kubernetes-version $version > images
      add_image $(grep pause images) "$busybox" --entrypoint busybox --entrypoint true
      add_image $(grep coredns images) $version/bin/coredns --entrypoint coredns
    done
    add_image lab/httpd:v1 "$busybox" --cmd busybox --cmd httpd --cmd=-f

    # This etcd lacks the paths that kubeadm probes, and this CoreDNS two options of its cache. With `log`, the Corefile counts as
    # customized, so that the upgrade doesn't add them again.
    on cp1 'mkdir /etc/kubernetes/patches && cat > /etc/kubernetes/patches/etcd.yaml' <<EOF
    spec:
      containers:
      - name: etcd
        livenessProbe: {httpGet: {path: /health}}
        readinessProbe: {httpGet: {path: /health}}
        startupProbe: {httpGet: {path: /health}}
    EOF
    on cp1 'set -e
      sed "/^kind: InitConfiguration/a patches: {directory: /etc/kubernetes/patches}" /run/flotilla/node/kubeadm.yaml > kubeadm.yaml
      kubeadm init --config kubeadm.yaml
      install -D -m 600 /etc/kubernetes/admin.conf .kube/config
      kubectl get configmap coredns -n kube-system -o yaml | sed -E "/disable (success|denial)/d; s/^( *)errors$/&\n\1log/" | kubectl replace -f -
      kubectl apply -f /run/flotilla/node/pod-network.yaml'
    join=$(on cp1 kubeadm token create --print-join-command)
    for node in worker1 worker2; do on $node "$join"; done
    on cp1 kubectl wait nodes --all --for=condition=Ready --timeout=3m

    on cp1 kubectl create -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 2
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web}}
        spec:
          terminationGracePeriodSeconds: 1
          topologySpreadConstraints:
          - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {app: web}}}
          containers:
          - {name: web, image: "lab/httpd:v1", readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 2}}
    EOF
    on cp1 'kubectl create pdb web --selector app=web --min-available 1 && kubectl rollout status deployment/web --timeout=3m'
  cleanUp: |
    if [ -e upgrade/created ] && [ -e "$FLOTILLA_HOME/upgrade-lab" ]; then flotilla down --name upgrade-lab; fi
    rm -rf upgrade
  steps:
    - name: plan
      command: flotilla ssh --name upgrade-lab cp1 kubeadm version -o short
      done: output == 'v' + my.new
      ask:
        - {name: manual, is: "'kubelet'"}
      answers:
        manual: echo "$printed" | grep -A 2 'must be upgraded manually' | tail -n 1 | cut -d ' ' -f 1
      claims:
        - says: The plan lists the kubelet of each node
          run: |
            [ $(echo "$printed" | grep -A 4 'must be upgraded manually' | grep -c "^kubelet .*v$old *v$new") = 3 ]
        - says: Nothing has been upgraded yet
          run: flotilla ssh --name upgrade-lab cp1 kubectl get --raw /version | grep -F v$old

    - name: apply
      # kubeadm updates kube-proxy last.
      command: |
        flotilla ssh --name upgrade-lab cp1 "kubectl --request-timeout=3s get daemonset kube-proxy -n kube-system -o wide | grep -qF :v$new &&
          kubectl --request-timeout=3s get node cp1 -o jsonpath={.status.nodeInfo.kubeletVersion}" 2>/dev/null
      predict:
        - {name: shown, is: recorded.shown}
      record:
        - {name: shown, value: "output == 'v' + my.new", when: "output.startsWith('v')"}
      claims:
        - says: "`kubectl version` reports the API server's version, which is new"
          run: flotilla ssh --name upgrade-lab cp1 kubectl version | grep "^Server Version. v$new"
        - says: "`kubectl get nodes` reports each kubelet's, which is still"
          run: |
            [ $shown = false ]
        - says: kept the old ones in `/etc/kubernetes/tmp`
          run: flotilla ssh --name upgrade-lab cp1 "grep -F :v$old /etc/kubernetes/tmp/kubeadm-backup-manifests-*/kube-apiserver.yaml"
        - says: renewed the components' certificates
          run: echo "$printed" | grep 'Renewing apiserver certificate'
        - says: The pods of `web` kept running
          run: |
            [ $(flotilla ssh --name upgrade-lab cp1 kubectl get pods | grep -cE '1/1 +Running +0 ') = 2 ]

    - name: kubelet
      command: flotilla ssh --name upgrade-lab cp1 kubectl --request-timeout=3s get node cp1 --no-headers 2>/dev/null
      done: output.contains(' Ready ') && output.endsWith(my.new)
      waitBefore:
        # The new kubelet has replaced the API server's container, and the new one is ready.
        kubectl uncordon: |
          flotilla ssh --name upgrade-lab cp1 crictl ps -q --name kube-apiserver | grep -vf upgrade/container
          flotilla ssh --name upgrade-lab cp1 kubectl get --raw /readyz
        kubectl drain: flotilla ssh --name upgrade-lab cp1 crictl ps -q --name kube-apiserver > upgrade/container
      claims:
        - says: The new kubelet restarts the static pods
          run: flotilla ssh --name upgrade-lab cp1 crictl ps -q --name kube-apiserver | grep -vf upgrade/container
        - says: The workers are still Ready with the old version
          run: |
            [ $(flotilla ssh --name upgrade-lab cp1 kubectl get nodes | grep -c "^worker. *Ready .*v$old") = 2 ]

    - name: drain
      command: flotilla ssh --name upgrade-lab cp1 'kubectl get node worker1 && kubectl get pods -A --field-selector spec.nodeName=worker1' 2>/dev/null
      predict:
        - {name: empty, is: recorded.empty}
      record:
        - {name: empty, value: "!output.contains('kube-system')", when: "output.contains('SchedulingDisabled') && !output.contains('web-')"}
      waitBefore:
        kubectl get pods: |
          [ $(flotilla ssh --name upgrade-lab cp1 kubectl get pods | grep -c " 1/1 ") = 2 ]
      claims:
        - says: The pods of DaemonSets stay
          run: |
            [ $empty = false ]
        - says: its replacement runs on `worker2`
          run: |
            [ $(flotilla ssh --name upgrade-lab cp1 kubectl get pods -o wide | grep -c 'Running .* worker2') = 2 ]

    - name: worker
      # The backup shows that `kubeadm upgrade node` has run.
      command: |
        flotilla ssh --name upgrade-lab worker1 'ls /etc/kubernetes/tmp/kubeadm-kubelet-config*/config.yaml' >/dev/null 2>&1
        flotilla ssh --name upgrade-lab cp1 'kubectl get node worker1 && kubectl get pods --field-selector spec.nodeName=worker1' 2>/dev/null
      predict:
        - {name: back, is: recorded.back}
      record:
        - {name: back, value: "output.contains('web-')", when: "output.contains(' Ready ') && output.contains(my.new)"}
      claims:
        - says: Both pods stay on `worker2`
          run: |
            [ $(flotilla ssh --name upgrade-lab cp1 kubectl get pods -o wide | grep -c 'Running .* worker2') = 2 ]
        - says: from the ConfigMap `kubelet-config`
          run: flotilla ssh --name upgrade-lab cp1 kubectl get configmap kubelet-config -n kube-system

    - name: last
      command: |
        flotilla ssh --name upgrade-lab worker2 'ls /etc/kubernetes/tmp/kubeadm-kubelet-config*/config.yaml' >/dev/null 2>&1
        flotilla ssh --name upgrade-lab cp1 'kubectl get node worker2 && kubectl get pods --field-selector spec.nodeName=worker1' 2>/dev/null
      done: output.contains(' Ready ') && output.contains(my.new) && output.contains('web-')
      solution: |
        flotilla ssh --name upgrade-lab cp1 kubectl drain worker2 --ignore-daemonsets --timeout=3m > upgrade/drain 2>&1
        flotilla ssh --name upgrade-lab worker2 "install v$new/kubeadm /usr/bin && kubeadm upgrade node && install v$new/kubelet /usr/bin && systemctl restart kubelet"
        flotilla ssh --name upgrade-lab cp1 kubectl uncordon worker2
      claims:
        - says: Cannot evict pod as it would violate the pod's disruption budget
          run: grep "Cannot evict pod as it would violate the pod's disruption budget" upgrade/drain
        - says: The whole cluster now runs
          run: |
            [ $(flotilla ssh --name upgrade-lab cp1 kubectl get nodes | grep -c " Ready .*v$new") = 3 ]
            flotilla ssh --name upgrade-lab cp1 kubectl rollout status daemonset/kube-proxy -n kube-system --timeout=10s
            flotilla ssh --name upgrade-lab cp1 kubectl rollout status deployment/coredns -n kube-system --timeout=10s
            flotilla ssh --name upgrade-lab worker2 'nft list table ip kube-proxy' | grep -q default/kubernetes
