apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: removed-label}
spec:
  topic: outages
  level: beginner
  minutes: 5
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  observe: [pods, nodes, daemonsets]
  setUp: |
    rm -f begun
    if [ -n "$(kubectl get nodes -l node-role.kubernetes.io/master -o name)" ]; then
      echo "This lab adds and removes the label node-role.kubernetes.io/master, which a node already has." >&2
      exit 1
    fi
    touch begun

    kubectl label nodes -l node-role.kubernetes.io/control-plane node-role.kubernetes.io/master=
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: router}
    spec:
      selector: {matchLabels: {app: router}}
      template:
        metadata: {labels: {app: router}}
        spec:
          nodeSelector: {node-role.kubernetes.io/master: ""}
          tolerations: [{operator: Exists}]
          containers: [{name: main, image: "lab/web:v1"}]
    EOF
    kubectl create service nodeport router --tcp=80
    kubectl wait daemonset/router --for=jsonpath='{.status.numberAvailable}' --timeout=120s
    kubectl rollout status daemonset/router --timeout=120s
  cleanUp: if [ -f begun ]; then kubectl label nodes --all node-role.kubernetes.io/master-; fi
  steps:
    - name: predict
      predict:
        - {name: stays, is: recorded.left > 0}

    - name: trigger
      probes: &site [{name: site, everyMs: 200, http: {service: router}}]
      record:
        - {name: removed, value: "true", when: &unlabeled "nodes.all(n, !('node-role.kubernetes.io/master' in n.metadata.labels))"}
        - {name: left, value: pods.alive().size(), when: now > at.removed + 5.0, compare: exact}
        - {name: siteAnswers, value: probe.site.silence < 2.0, compare: exact}
        - {name: desired, value: "daemonsets[0].status.desiredNumberScheduled", compare: exact}
      ask:
        - {name: desired, is: recorded.desired}
      mayFail: [curl]
      answers:
        desired: kubectl get daemonset router -o jsonpath='{.status.desiredNumberScheduled}'
      claims:
        - says: successfully rolled out
          run: kubectl rollout status daemonset/router | grep -q 'successfully rolled out'

    - name: fix
      done: |
        nodes.exists(n, 'node-role.kubernetes.io/master' in n.metadata.labels) && pods.size() > 0 &&
        pods.ready() == pods.size() && pods.size() == daemonsets[0].status.desiredNumberScheduled &&
        pods.all(p, !('node-role.kubernetes.io/master' in p.spec.?nodeSelector.orValue({})) &&
          'node-role.kubernetes.io/control-plane' in nodes.named(p.spec.nodeName).metadata.labels)

    - name: again
      probes: *site
      record:
        - {name: removedAgain, value: "true", when: *unlabeled}
        - {name: stillAnswers, value: probe.site.ok > 0 && probe.site.silence < 2.0, when: now > at.removedAgain + 5.0, compare: exact}
      done: recorded.stillAnswers
