apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: catch-all-webhook}
spec:
  topic: outages
  level: intermediate
  minutes: 8
  shows: nodes
  needs: {realNodes: true}
  images: [web]
  values:
    app: [shop, news, mail, wiki]
  observe: [pods, nodes, validatingwebhookconfigurations]
  setUp: |
    kubectl create deployment $app --image=lab/web:v1
    kubectl expose deployment $app --port=80 --type=NodePort
    kubectl create service clusterip policy --tcp=443
    kubectl rollout status deployment/$app --timeout=120s
    kubectl apply -f - <<EOF
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata: {name: lab-policy}
    webhooks:
    - name: policy.lab.example
      clientConfig: {service: {namespace: $namespace, name: policy}}
      rules: [{apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"], scope: Namespaced}]
      namespaceSelector: {matchLabels: {lab.example/policy: enforced}}
      failurePolicy: Fail
      timeoutSeconds: 2
      sideEffects: None
      admissionReviewVersions: [v1]
    EOF
  cleanUp: kubectl delete validatingwebhookconfiguration lab-policy --ignore-not-found
  steps:
    - name: predict
      predict:
        - {name: exits, is: recorded.exited}
        - {name: site, is: recorded.siteAnswers}
      record:
        - {name: restarts, value: &restarts "components.filter(c, c.component == 'kube-controller-manager').map(c, c.state == 'running' ? c.restarts : -1)"}

    - name: trigger
      probes: [{name: site, everyMs: 200, http: {service: $app}}]
      command: &write |
        if kubectl create configmap test --dry-run=server 2>&1 | grep -q 'failed calling webhook'; then echo refused; else echo accepted; fi
      record:
        - {name: refused, value: "true", when: output == 'refused'}
        - {name: restartsAfter, value: *restarts, when: "now > at.refused + 40.0 || recorded.restarts != components.filter(c, c.component == 'kube-controller-manager').map(c, c.state == 'running' ? c.restarts : -1)"}
        - {name: exited, value: recorded.restartsAfter != recorded.restarts, compare: exact}
        - {name: seconds, value: at.exited - at.refused, compare: 6}
        - {name: nodesReady, value: "nodes.all(n, n.is('Ready'))", compare: exact}
        - {name: siteAnswers, value: probe.site.ok > 0 && probe.site.silence < 3.0, compare: exact}
      mayFail: [create configmap]
      claims:
        - says: The kubelets can't renew their Leases either
          run: kubectl -n kube-node-lease label lease cp1 a=b --dry-run=server 2>&1 | grep -q 'failed calling webhook'

    - name: fix
      record:
        - {name: recovered, value: pods.ready(), when: pods.ready() > 1}
      done: >-
        validatingwebhookconfigurations.named('lab-policy').webhooks.exists(w, w.failurePolicy == 'Fail' && w.rules.size() > 0 && (
        'lab.example/policy' in w.namespaceSelector.?matchLabels.orValue({}) ||
        w.namespaceSelector.matchExpressions.exists(e, e.key == 'lab.example/policy')))

    - name: again
      command: *write
      record:
        - {name: restartsBefore, value: *restarts, when: output == 'refused'}
        - {name: restartsLater, value: *restarts, when: now > at.restartsBefore + 20.0}
        - {name: exitedAgain, value: recorded.restartsLater != recorded.restartsBefore, compare: exact}
      done: "!recorded.exitedAgain"
      mayFail: [create configmap]
      claims:
        - says: only this namespace refuses writes
          run: kubectl -n kube-system create configmap lab-test --dry-run=server
