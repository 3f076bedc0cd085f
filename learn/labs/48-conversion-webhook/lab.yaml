apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: conversion-webhook}
spec:
  topic: outages
  level: advanced
  minutes: 8
  shows: workloads
  needs: {realNodes: true}
  images: [web]
  observe: [deployments, replicasets]
  setUp: |
    rm -f begun
    if [ -n "$(kubectl get crd widgets.lab.example --ignore-not-found -o name)" ]; then
      echo "This lab creates and deletes the CustomResourceDefinition widgets.lab.example, which already exists." >&2
      exit 1
    fi
    touch begun

    crd() {
      kubectl apply -f - <<EOF
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: widgets.lab.example}
    spec:
      group: lab.example
      scope: Namespaced
      names: {kind: Widget, plural: widgets}
      versions:
      - {name: v1, served: true, storage: $1, schema: {openAPIV3Schema: {type: object}}}
      - {name: v2, served: true, storage: $2, schema: {openAPIV3Schema: {type: object}}}
    EOF
    }
    # The Widget stays stored as v1, so reading it as v2 needs a conversion.
    crd true false
    kubectl wait --for=condition=Established crd/widgets.lab.example
    echo '{"apiVersion": "lab.example/v1", "kind": "Widget", "metadata": {"name": "one"}}' | kubectl create -f - -o jsonpath='{.metadata.uid}' > uid
    crd false true
    for name in first second; do
      kubectl create deployment $name --image=lab/web:v1
      kubectl rollout status deployment/$name --timeout=120s
    done
  cleanUp: |
    if [ -f begun ] && kubectl get crd widgets.lab.example; then
      kubectl patch crd widgets.lab.example --type=merge -p '{"spec": {"conversion": {"strategy": "None", "webhook": null}}}'
      kubectl delete crd widgets.lab.example --timeout=60s
    fi
  steps:
    - name: break
      command: |
        if kubectl get widgets --request-timeout=5s >/dev/null 2>&1; then echo listed; else echo failed; fi
      record:
        - {name: unlisted, value: "true", when: output == 'failed', compare: exact}
      mayFail: [kubectl get widgets]
      claims:
        - says: conversion webhook for lab.example/v1, Kind=Widget failed
          run: kubectl get widgets 2>&1 | grep -q 'conversion webhook for lab.example/v1, Kind=Widget failed'

    - name: trigger
      predict:
        - {name: seconds, is: recorded.slowAfter, within: 10, unit: seconds}
      command: kubectl -n kube-system get lease kube-controller-manager -o jsonpath='{.spec.holderIdentity}'
      record:
        - {name: leader, value: output, when: "output != ''"}
        - {name: leads, value: "true", when: "!(output in ['', recorded.leader]) && !deployments.exists(d, d.metadata.name == 'first')"}
        - {name: slowAfter, value: now - at.leads, when: "!replicasets.exists(r, r.metadata.labels.app == 'first')", compare: 12}

    - name: fix
      command: kubectl get widgets --request-timeout=5s -o yaml | grep -cF "$(cat uid)"
      record:
        - {name: listed, value: "true", when: output == '1', compare: exact}

    - name: again
      # The leader, after the word "gone" if there was no ReplicaSet before the lease was read.
      command: |
        sets=$(kubectl get replicasets -o name)
        leader=$(kubectl -n kube-system get lease kube-controller-manager -o jsonpath='{.spec.holderIdentity}')
        if [ -z "$sets" ]; then echo "gone ${leader:-nobody}"; else echo "$leader"; fi
      record:
        - {name: nextLeader, value: output, when: "output != ''"}
        - {name: goneEarly, value: "output in ['gone nobody', 'gone ' + recorded.nextLeader]", when: "!(output in ['', recorded.nextLeader])"}
        - {name: leadsAgain, value: "true", when: deployments.size() == 0}
        - {name: fastAfter, value: now - at.leadsAgain, when: replicasets.size() == 0, compare: 12}
      done: "!recorded.goneEarly"
      claims:
        - says: The pause is gone
          run: |
            [ ${slowAfter%.*} -gt $((${fastAfter%.*} + 15)) ]
