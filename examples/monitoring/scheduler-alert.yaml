# Stops all schedulers, and expects the alert of prometheus.yaml to fire. See docs/guides/monitoring.md.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: scheduler-alert
spec:
  description: All schedulers are down for a minute, and Prometheus must notice.
  load: []
  faults:
    entry: stop
    templates:
      - name: stop
        templateType: PodChaos
        deadline: 1m
        podChaos:
          action: pod-failure
          mode: all
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: kube-scheduler }
  expect:
    alerts:
      - name: NoScheduler
        within: 1m
        prometheus:
          service: { namespace: monitoring, name: prometheus }
