# Expected: PASSED. It needs ../etcd/etcd.yaml.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: python-and-typescript-clients}
spec:
  description: An etcd member is killed while clients in Python and TypeScript use it.
  proxyMode: nftables
  workloads:
    - name: python
      namespace: etcd
      model: register
      image: python:3.11-slim
      files: [client.py]
      command: [python3, client.py]
      replicas: {labelSelector: app=etcd}
      env: [{name: URL, value: "http://etcd:2379"}]
    - name: typescript
      namespace: etcd
      # Without an image, `node` is the Node.js 26 that Flotilla runs on.
      files: [client.ts]
      command: [node, client.ts]
      replicas: {labelSelector: app=etcd}
      env: [{name: URL, value: "http://etcd:2379"}]
  faults:
    entry: kill
    templates:
      - name: kill
        templateType: PodChaos
        podChaos: {action: pod-kill, mode: one, selector: {namespaces: [etcd], labelSelectors: {app: etcd}}}
