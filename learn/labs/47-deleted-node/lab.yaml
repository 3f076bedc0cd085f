apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: deleted-node}
spec:
  topic: outages
  level: intermediate
  minutes: 8
  needs: {workers: 2, realNodes: true}
  images: [web]
  values:
    app: [shop, news, mail, wiki]
  observe: [pods, nodes]
  setUp: |
    kubectl create deployment $app --image=lab/web:v1
    kubectl rollout status deployment/$app --timeout=120s
    kubectl get pods -o jsonpath='{.items[0].spec.nodeName}' > worker
  cleanUp: |
    kubectl delete validatingadmissionpolicybinding/lab-keep-nodes validatingadmissionpolicy/lab-keep-nodes --ignore-not-found
    for node in $(flotilla status | sed -n 's/^kubelet@\([a-z0-9]*\) .*/\1/p'); do
      kubectl get node $node || flotilla restart kubelet@$node
    done
  steps:
    - name: predict
      predict:
        - {name: returns, is: recorded.returned}
        - {name: seconds, is: recorded.collectedAfter, within: 20, unit: seconds}
      record:
        - {name: worker, value: "pods[0].spec.nodeName"}
        - {name: pod, value: "pods[0].metadata.name"}
      solution: answer returns=yes seconds=5

    - name: trigger
      record:
        - {name: deleted, value: "true", when: "!nodes.exists(n, n.metadata.name == recorded.worker)"}
        - {name: shownReady, value: "pods.named(recorded.pod).is('Ready')", compare: exact}
        - {name: collectedAfter, value: now - at.deleted, when: "!pods.exists(p, p.metadata.name == recorded.pod)", compare: 25}
        - {name: returned, value: "nodes.exists(n, n.metadata.name == recorded.worker)", compare: exact}
      solution: kubectl delete node "$(cat worker)"
      claims:
        - says: Its kubelet keeps running
          run: flotilla ssh $worker systemctl is-active kubelet

    - name: fix
      record:
        - {name: registered, value: "true", when: "nodes.named(recorded.worker).is('Ready')", compare: exact}
      solution: flotilla ssh "$(cat worker)" systemctl restart kubelet

    - name: again
      command: kubectl delete node "$(cat worker)" --dry-run=server 2>&1 | grep -c lab-keep-nodes
      record:
        - {name: refused, value: "true", when: output == '1', compare: exact}
      solution: |
        kubectl apply -f - <<EOF
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: lab-keep-nodes}
        spec:
          matchConstraints:
            resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [nodes]}]
          validations:
          - {expression: "oldObject.spec.?unschedulable.orValue(false) == true", message: drain the node first}
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: lab-keep-nodes}
        spec: {policyName: lab-keep-nodes, validationActions: [Deny]}
        EOF
      claims:
        - says: drain the node first
          run: kubectl delete node $worker --dry-run=server 2>&1 | grep -q 'drain the node first'
