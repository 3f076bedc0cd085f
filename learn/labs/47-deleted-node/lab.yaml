apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: deleted-node}
spec:
  topic: outages
  level: intermediate
  minutes: 8
  shows: nodes
  needs: {workers: 2, realNodes: true}
  images: [web]
  values:
    app: [shop, news, mail, wiki]
  observe: [pods, nodes]
  setUp: |
    # The pods of the deleted Node are lost, so the worker must have none of the user's.
    rm -f node-patch
    busy=" $(kubectl get pods -A --field-selector=metadata.namespace!=kube-system -o jsonpath='{.items[*].spec.nodeName}') "
    : > worker
    for node in $(kubectl get nodes -l '!node-role.kubernetes.io/control-plane' --field-selector=spec.unschedulable=false -o jsonpath='{.items[*].metadata.name}'); do
      case $busy in *" $node "*) ;; *) echo $node > worker ;; esac
    done
    worker=$(cat worker)
    [ -n "$worker" ] || { echo "This lab needs a worker that only has pods of kube-system. Drain and uncordon one." >&2; exit 1; }

    # The kubelet's new Node lacks what has been added to the old one, so cleanUp puts that back.
    read_field() { value=$(kubectl get node $worker -o jsonpath="{$1}"); echo "${value:-$2}"; }
    printf '{"metadata": {"labels": %s, "annotations": %s}, "spec": {"taints": %s}}' \
      "$(read_field .metadata.labels '{}')" "$(read_field .metadata.annotations '{}')" "$(read_field .spec.taints '[]')" > node-patch

    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $app}
    spec:
      selector: {matchLabels: {app: $app}}
      template:
        metadata: {labels: {app: $app}}
        spec:
          containers: [{name: web, image: "lab/web:v1"}]
          affinity:
            nodeAffinity:
              preferredDuringSchedulingIgnoredDuringExecution:
              - {weight: 100, preference: {matchFields: [{key: metadata.name, operator: In, values: [$worker]}]}}
    EOF
    kubectl rollout status deployment/$app --timeout=120s
    [ "$(kubectl get pods -o jsonpath='{.items[0].spec.nodeName}')" = $worker ] || { echo "This lab's pod doesn't fit on $worker." >&2; exit 1; }
  cleanUp: |
    kubectl delete validatingadmissionpolicybinding/lab-keep-nodes validatingadmissionpolicy/lab-keep-nodes --ignore-not-found
    for node in $(flotilla status | sed -n 's/^kubelet@\([a-z0-9]*\) .*/\1/p'); do
      kubectl get node $node || flotilla restart kubelet@$node
    done
    if [ -s node-patch ]; then
      kubectl wait --for=create node/"$(cat worker)" --timeout=60s
      kubectl wait --for=condition=Ready node/"$(cat worker)" --timeout=60s
      kubectl patch node "$(cat worker)" --type=merge --patch-file=node-patch
      kubectl uncordon "$(cat worker)"
    fi
  steps:
    - name: predict
      predict:
        - {name: returns, is: recorded.returned}
        - {name: seconds, is: recorded.collectedAfter, within: 20, unit: seconds}
      record:
        - {name: worker, value: "pods[0].spec.nodeName"}
        - {name: pod, value: "pods[0].metadata.name"}

    - name: trigger
      record:
        - {name: deleted, value: "true", when: "!nodes.exists(n, n.metadata.name == recorded.worker)"}
        - {name: shownReady, value: "pods.named(recorded.pod).is('Ready')", compare: exact}
        - {name: collectedAfter, value: now - at.deleted, when: "!pods.exists(p, p.metadata.name == recorded.pod)", compare: 25}
        - {name: returned, value: "nodes.exists(n, n.metadata.name == recorded.worker)", compare: exact}
      mayFail: [kubectl logs]
      claims:
        - says: Its kubelet keeps running
          run: flotilla ssh $worker systemctl is-active kubelet

    - name: fix
      record:
        - {name: registered, value: "true", when: "nodes.named(recorded.worker).is('Ready')", compare: exact}

    - name: again
      command: kubectl delete node "$(cat worker)" --dry-run=server 2>&1
      record:
        - {name: refused, value: "true", when: "output.contains('lab-keep-nodes')", compare: exact}
      done: nodes.named(recorded.worker).spec.unschedulable && output.endsWith('(server dry run)')
      mayFail: [kubectl delete node]
      claims:
        - says: drain the node first
          run: echo "$printed" | grep -q 'drain the node first'
