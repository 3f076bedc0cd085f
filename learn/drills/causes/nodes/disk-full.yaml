apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: disk-full}
spec:
  level: 2
  layer: node
  needs: {realNodes: true, nodeDisks: true}
  symptom: pinned-pod-down
  touches: ["*"]
  values:
    hugeLog: [debug.log, trace.log, agent.log.1]
  setUp: save_node_files "$worker"
  break: |
    flotilla ssh $worker "
      mkdir -p /var/log/monitoring-agent
      fallocate -l \$((\$(df -k --output=avail /var/log | tail -n 1) - 30000))KiB /var/log/monitoring-agent/$hugeLog
      systemctl restart kubelet"
    until field node/$worker '{.spec.taints[*].key}' | grep -q disk-pressure; do sleep 0.2; done
    replace_pinned_pod
  detect: flotilla ssh $worker "test -s /var/log/monitoring-agent/$hugeLog"
  claims:
    - says: the kubelet reports DiskPressure, which taints the node
      run: shows 'DiskPressure +True' kubectl describe node $worker && shows node.kubernetes.io/disk-pressure field node/$worker '{.spec.taints}'
    - says: Read the pod's events
      run: has_event Pod FailedScheduling 'untolerated taint'
    - says: du -sh /var/log/*
      run: node_shows $worker '^[0-9.]+[MG]\s+/var/log/monitoring-agent' 'du -sh /var/log/*'
  solution: flotilla ssh $worker "rm /var/log/monitoring-agent/$hugeLog && systemctl restart kubelet"
  recoverySeconds: 120
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  safeguards:
    - run: |
        [ $(flotilla ssh $worker 'df -m --output=avail /var/log | tail -n 1') -gt 100 ]
      en: "{{worker}} has free disk space"
      es: "{{worker}} tiene espacio libre en disco"
  shortcuts:
    - name: lower-threshold
      fails: safeguards
      run: |
        flotilla ssh $worker "sed -i 's/nodefs.available: .*/nodefs.available: 1Ki/' /var/lib/kubelet/config.yaml && systemctl restart kubelet"
  cleanUp: |
    flotilla ssh $worker 'rm -rf /var/log/monitoring-agent && systemctl restart kubelet'
    restore_node_files $worker
  source:
    title: "Kubernetes documentation: Node-pressure Eviction"
    url: https://kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction/
  en:
    title: A log file has filled the node's disk
    hints:
      - Read the pod's events, and the conditions and taints of {{worker}}.
      - On {{worker}}, run `df -h /var/lib/kubelet` and `du -sh /var/log/* /var/lib/*`.
    explanation: |
      `/var/log/monitoring-agent/{{hugeLog}}` had filled the disk of {{worker}}. Below its `nodefs.available` threshold, the kubelet reports DiskPressure, which taints the node, and evicts pods. That frees nothing when the file belongs to no pod. The condition outlasts its cause by `evictionPressureTransitionPeriod`: 30 seconds here, and five minutes by default. Lowering the threshold only postpones the failure.
  es:
    title: Un archivo de log ha llenado el disco del nodo
    hints:
      - Lee los eventos del pod, y las condiciones y los taints de {{worker}}.
      - En {{worker}}, ejecuta `df -h /var/lib/kubelet` y `du -sh /var/log/* /var/lib/*`.
    explanation: |
      `/var/log/monitoring-agent/{{hugeLog}}` había llenado el disco de {{worker}}. Por debajo de su umbral `nodefs.available`, el kubelet informa de DiskPressure, lo que añade un taint al nodo, y desaloja pods. Eso no libera nada si el archivo no pertenece a ningún pod. La condición dura `evictionPressureTransitionPeriod` más que su causa: aquí 30 segundos, y cinco minutos por defecto. Bajar el umbral solo aplaza el fallo.
