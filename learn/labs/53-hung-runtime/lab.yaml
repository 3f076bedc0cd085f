apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: hung-runtime}
spec:
  topic: outages
  level: intermediate
  minutes: 10
  shows: nodes
  needs: {realNodes: true}
  images: [web]
  values:
    app: [shop, news, mail, wiki]
  observe: [pods, nodes]
  setUp: |
    : > worker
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
          # The pod stays on its node, however long the learner takes.
          tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute}]
    EOF
    kubectl expose deployment $app --port=80 --type=NodePort
    kubectl rollout status deployment/$app --timeout=120s
    kubectl get pods -o jsonpath='{.items[0].spec.nodeName}' > worker
    flotilla ssh "$(cat worker)" 'cat > /opt/lab-watchdog && chmod +x /opt/lab-watchdog' <<'EOF'
    #!/bin/sh
    # Restarts the container runtime whenever it doesn't respond for five seconds. It exits when this file is deleted.
    while [ -e "$0" ]; do
      timeout 5 crictl -r unix:///run/cri.sock ps >/dev/null || systemctl restart container-runtime
      sleep 3
    done
    EOF
  cleanUp: if [ -s worker ]; then flotilla ssh "$(cat worker)" rm -f /opt/lab-watchdog; fi
  steps:
    - name: predict
      predict:
        - {name: seconds, is: recorded.notReadyAfter, within: 30, unit: seconds}
        - {name: site, is: recorded.siteAnswers}
      record:
        - {name: worker, value: "pods[0].spec.nodeName"}

    - name: trigger
      probes: [{name: site, everyMs: 500, http: {service: $app}}]
      record:
        - {name: paused, value: "true", when: &paused "components.exists(c, c.component == 'container-runtime' && c.node == recorded.worker && c.state == 'paused')"}
        - {name: notReadyAfter, value: now - at.paused, when: "!nodes.named(recorded.worker).is('Ready')", compare: 15}
        - {name: message, value: "nodes.named(recorded.worker).status.conditions.filter(c, c.type == 'Ready')[0].message", compare: exact}
        - {name: siteAnswers, value: probe.site.ok > 0 && probe.site.silence < 5.0, when: now > at.message + 15.0, compare: exact}
        - {name: plegAfter, value: now - at.paused, when: "nodes.named(recorded.worker).status.conditions.exists(c, c.message.contains('PLEG is not healthy'))", compare: 15}
      waitBefore:
        kubectl describe node: '[ -n "$siteAnswers" ]'
      mayFail: [timeout 5]
      claims:
        - says: the pod still shows as ready
          run: kubectl get pods | grep -q '1/1 *Running'
        - says: The node has the taint `not-ready`
          run: kubectl get node $worker -o yaml | grep -q node.kubernetes.io/not-ready

    - name: fix
      command: flotilla ssh "$(cat worker)" ps -e -o args | grep -c 'sh .*lab-watchdog$'
      record:
        - {name: restarts, value: "pods[0].status.containerStatuses[0].restartCount", when: "nodes.named(recorded.worker).is('Ready') && pods.ready() == 1", compare: exact}
      done: int(output) > 0

    - name: again
      probes: [{name: site, everyMs: 500, http: {service: $app}}]
      command: timeout 3 kubectl exec deployment/$app -- echo works
      record:
        - {name: pausedAgain, value: "true", when: *paused}
        - {name: hangs, value: "true", when: output != 'works'}
        - {name: hungFor, value: now - at.pausedAgain, when: output == 'works'}
        - {name: stayedReady, value: "nodes.named(recorded.worker).is('Ready')", compare: exact}
        - {name: stayedUp, value: probe.site.ok > 0 && probe.site.gap < 5.0, compare: exact}
      done: recorded.stayedReady
      mayFail: [timeout 5]
