apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: runtime-stopped}
spec:
  level: 1
  layer: node
  needs: {realNodes: true}
  symptom: pinned-pod-down
  touches: [node, pod-creation]
  setUp: save_node_files "$worker"
  break: |
    flotilla ssh $worker 'systemctl stop container-runtime; systemctl stop containerd 2>/dev/null || :'
    replace_pinned_pod
  detect: flotilla ssh $worker 'systemctl list-units --all | grep container | grep -q inactive'
  claims:
    - says: The kubelet runs, but `crictl ps` fails
      run: flotilla ssh $worker 'systemctl is-active kubelet && ! timeout 5 crictl ps'
    - says: the kubelet reports the node as NotReady
      run: shows 'container runtime is down' field node/$worker '{.status.conditions[?(@.type=="Ready")].message}'
  solution: flotilla ssh $worker 'systemctl start container-runtime; systemctl start containerd 2>/dev/null || :'
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: flotilla ssh $worker 'systemctl restart kubelet'
  cleanUp: |
    flotilla ssh $worker 'systemctl start containerd 2>/dev/null || :'
    restore_node_files $worker
  source:
    title: "CKA curriculum: Understand extension interfaces (CNI, CSI, CRI, etc.)"
    url: https://github.com/cncf/curriculum
  en:
    title: The node's container runtime is stopped
    hints:
      - No new pod starts on {{worker}}. Log in with `flotilla ssh {{worker}}`, and look at the node's services.
      - The kubelet runs, but `crictl ps` fails. See `systemctl list-units --all`.
    explanation: |
      The container runtime on {{worker}} had been stopped. The kubelet doesn't run containers itself: it calls the runtime over CRI, on the same socket as `crictl`. After 30 seconds without it, the kubelet reports the node as NotReady. Running containers aren't affected, since they outlive the runtime's daemon.
  es:
    title: El runtime de contenedores del nodo está detenido
    hints:
      - En {{worker}} no arranca ningún pod nuevo. Entra con `flotilla ssh {{worker}}` y examina los servicios del nodo.
      - El kubelet se ejecuta, pero `crictl ps` falla. Mira `systemctl list-units --all`.
    explanation: |
      El runtime de contenedores de {{worker}} estaba detenido. El kubelet no ejecuta los contenedores: llama al runtime mediante CRI, por el mismo socket que `crictl`. Tras 30 segundos sin él, el kubelet informa de que el nodo está en NotReady. Los contenedores en ejecución no se ven afectados, porque sobreviven al demonio del runtime.
