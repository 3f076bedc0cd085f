apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: docker-hung}
spec:
  level: 2
  layer: node
  needs: {realNodes: true, dockerInNodes: true}
  symptom: pinned-pod-down
  touches: [node, pod-creation]
  break: |
    on_nodes "$worker" 'pkill -STOP -x dockerd'
    replace_pinned_pod
  detect: flotilla ssh $worker 'pgrep -x -r T dockerd'
  claims:
    - says: The service docker is active, but `docker ps` never returns
      run: flotilla ssh $worker 'systemctl is-active docker && { timeout 3 docker ps; [ $? = 124 ]; }'
    - says: the kubelet reports the node as NotReady
      run: shows 'container runtime is down' field node/$worker '{.status.conditions[?(@.type=="Ready")].message}'
  solution: flotilla ssh $worker 'systemctl restart docker'
  recoverySeconds: 90
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: flotilla ssh $worker 'systemctl restart kubelet'
  cleanUp: on_nodes "$worker" 'pkill -CONT -x dockerd || :; systemctl enable --now docker kubelet'
  source:
    title: "Kubernetes issue 45419: Node flapping between Ready/NotReady with PLEG issues"
    url: https://github.com/kubernetes/kubernetes/issues/45419
  en:
    title: The node's Docker daemon hangs
    hints:
      - No new pod starts on {{worker}}. Log in with `flotilla ssh {{worker}}`, and ask the runtime for its containers.
      - The service docker is active, but `docker ps` never returns. An active service only means that its process exists.
    explanation: |
      The Docker daemon on {{worker}} existed, but responded to nothing. A real one hangs because of a deadlock or a stalled disk; this one had been stopped with SIGSTOP. A service manager doesn't notice that, so nothing restarted it. After two minutes without a response, the kubelet reports the node as NotReady. The containers keep running meanwhile, but none can be started or stopped.
  es:
    title: El demonio de Docker del nodo está colgado
    hints:
      - En {{worker}} no arranca ningún pod nuevo. Entra con `flotilla ssh {{worker}}` y pide al runtime sus contenedores.
      - El servicio docker está activo, pero `docker ps` no termina nunca. Que un servicio esté activo solo significa que su proceso existe.
    explanation: |
      El demonio de Docker de {{worker}} existía, pero no respondía a nada. Uno real se cuelga por un interbloqueo o un disco atascado; este había sido detenido con SIGSTOP. Un gestor de servicios no lo detecta, así que nada lo reinició. Tras dos minutos sin respuesta, el kubelet informa de que el nodo está en NotReady. Mientras tanto, los contenedores siguen en ejecución, pero no se puede arrancar ni detener ninguno.
