apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: stale-reads}
spec:
  topic: api
  level: advanced
  minutes: 20
  shows: nodes
  needs: {controlPlanes: 3, workers: 2, realNodes: true}
  images: [etcd]
  values:
    shop: [bakery, florist, bookshop, pharmacy, butcher]
  observe: [pods]
  # The kubelets start up as they did before Kubernetes 1.35. The API server that the shop's kubelet tries first stops receiving updates,
  # and is paused until all clients have failed over: only processes that start later connect to it again. It stays
  # ready, so a routing rule keeps the load balancer, and thus kubectl, away from it. Kubelets use another port.
  setUp: |
    rm -f worker behind
    flotilla ssh cp1 'ip rule add ipproto tcp sport 1 blackhole && ip rule del ipproto tcp sport 1 blackhole' ||
      { echo "This lab needs routing rules that match ports: Linux 4.17 with CONFIG_IP_MULTIPLE_TABLES." >&2; exit 1; }
    flotilla up --kubelet-flag feature-gates=WatchListClient=false --kubelet-flag api-failover=true >/dev/null 2>&1
    plane="$(kubectl get nodes -l node-role.kubernetes.io/control-plane -o jsonpath='{.items[0].metadata.name}')"
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: Pod
    metadata: {name: etcd}
    spec:
      runtimeClassName: process
      nodeName: $plane
      containers:
      - name: etcd
        image: lab/etcd:v1
        command: [etcd]
        args: [--data-dir=/data/etcd, --listen-client-urls=http://0.0.0.0:2379, --advertise-client-urls=http://localhost:2379]
        readinessProbe: {httpGet: {port: 2379, path: /health}, periodSeconds: 1, timeoutSeconds: 5}
        volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, emptyDir: {}}]
    EOF
    kubectl wait pod/etcd --for=condition=Ready --timeout=120s
    kubectl exec etcd -- etcdctl put shop/fence no
    kubectl exec etcd -- etcdctl put shop/last 0
    etcd="$(kubectl get pod etcd -o jsonpath='{.status.podIP}')"
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: $shop}
    spec:
      serviceName: $shop
      selector: {matchLabels: {app: $shop}}
      template:
        metadata: {labels: {app: $shop}}
        spec:
          runtimeClassName: process
          terminationGracePeriodSeconds: 0
          automountServiceAccountToken: false
          containers:
          - name: shop
            image: lab/etcd:v1
            env:
            - {name: ETCDCTL_ENDPOINTS, value: "http://$etcd:2379"}
            - {name: NODE_NAME, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
            command: [sh, -c]
            # A pod becomes the owner when it starts for the first time, and never again.
            args:
            - |
              printf 'create("pod/%s") = "0"\n\nput pod/%s known\nput owner %s\n\n\n' \$POD \$POD \$POD | etcdctl txn
              while :; do
                set -- \$(etcdctl get shop/ --prefix --print-value-only)
                sleep 1
                test \$# = 2 || continue
                next=\$((\$2 + 1))
                {
                  test \$1 = no || echo "value(\"owner\") = \"\$POD\""
                  printf '\nput shop/last %s\nput invoice/%s/%s written\n\nput invoice/%s/%s refused\n\n' \
                    \$next \$next \$NODE_NAME \$next \$NODE_NAME
                } | etcdctl txn
              done
    EOF
    kubectl rollout status statefulset/$shop --timeout=120s
    worker="$(kubectl get pod $shop-0 -o jsonpath='{.spec.nodeName}')"
    echo "$worker" >worker
    first="$(sed -n 's/.*- \(.*\):6444$/\1/p' "../nodes/$worker/etc/kubernetes/kubelet.conf" | head -n 1)"
    behind="$(kubectl get nodes -o wide | awk -v address="$first" '$6 == address { print $1 }')"
    flotilla chaos inject stale-reads "$behind" --for 3h
    echo "$behind" >behind
    flotilla ssh "$behind" ip rule add ipproto tcp sport 6443 blackhole
    flotilla chaos inject pause "kube-apiserver@$behind" --for 30s
    sleep 30
  cleanUp: |
    if test -f behind; then
      flotilla ssh "$(cat behind)" 'if ip rule | grep -q "sport 6443 blackhole"; then ip rule del ipproto tcp sport 6443 blackhole; fi'
    fi
    if test -f worker; then
      kubectl uncordon "$(cat worker)"
      flotilla up --kubelet-flag api-failover- >/dev/null 2>&1
    fi
  steps:
    - name: look
      command: cat behind
      record:
        - {name: node, value: pods.named(my.shop + '-0').spec.nodeName}
        - {name: uid, value: pods.named(my.shop + '-0').metadata.uid}
        - {name: behind, value: output, when: "output != ''"}
      ask:
        - {name: node, is: recorded.node}
        - {name: behind, is: recorded.behind}
      answers:
        node: kubectl get pod $shop-0 -o jsonpath='{.spec.nodeName}'
        behind: echo "$printed" | grep -E '^(cp.$|resourceVersion)' | paste - - | sort -t '"' -k 3n | head -n 1 | cut -f 1
      claims:
        - says: still reports that it is ready
          run: kubectl wait pod "kube-apiserver-$behind" -n kube-system --for=condition=Ready --timeout=30s

    - name: move
      # The nodes from which a pod has tried to write invoices in the last five seconds.
      command: &writers |
        kubectl exec etcd -- timeout 5 etcdctl watch invoice/ --prefix | sed -n 's/^invoice.*\///p' | sort -u | tr '\n' ' '
      record:
        - {name: other, value: pods.named(my.shop + '-0').spec.nodeName, when: pods.named(my.shop + '-0').metadata.uid != recorded.uid}
        - {name: moved, value: "true", when: output == recorded.other && recorded.other != recorded.node}

    - name: restart
      predict:
        - {name: both, is: recorded.twice > 0}
      # How many numbers were given to two invoices.
      command: kubectl exec etcd -- etcdctl get invoice/ --prefix --keys-only | sed -n 's/^invoice.\([0-9]*\).*/\1/p' | sort | uniq -d | wc -l
      record:
        - {name: restarts, value: "components.filter(c, c.name == 'kubelet-' + recorded.node)[0].restarts"}
        - {name: restarted, value: "true", when: "components.filter(c, c.name == 'kubelet-' + recorded.node)[0].restarts > recorded.restarts"}
        - {name: again, value: "true", when: int(output) > 0}
        - {name: after, value: at.again - at.restarted}
        - {name: twice, value: int(output), when: now > at.again + 10.0}
      claims:
        - says: it shows a single {{shop}}-0
          run: |
            [ $twice -gt 0 ] && [ $(kubectl get pods -l app=$shop -o name | wc -l) = 1 ]

    - name: fence
      command: |
        kubectl exec etcd -- etcdctl get invoice/ --prefix | grep -B 1 refused | sed -n 's/^invoice.*\///p' | sort -u
      record:
        - {name: refused, value: output, when: output != ''}
      ask:
        - {name: refused, is: recorded.refused}
      answers:
        refused: echo "$printed" | grep -B 1 -m 1 refused | sed -n 's/^invoice.*\///p'
      claims:
        - says: has been the owner before, and can't become it again
          run: |
            [ $refused = $node ]

    - name: newest
      command: *writers
      record:
        - {name: alone, value: "true", when: "output == recorded.other && components.all(c, c.node != recorded.node || c.state == 'running')"}
