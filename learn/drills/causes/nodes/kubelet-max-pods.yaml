apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: kubelet-max-pods}
spec:
  level: 2
  layer: node
  needs: {realNodes: true}
  symptom: pinned-pod-down
  # Any pod that leaves the node makes room for the pinned one.
  touches: [node, pod-creation, web, api, db, report, dns]
  setUp: save_node_files "$worker"
  break: |
    kubectl scale deployment $pinned --replicas=0
    count=$(kubectl get pods -A -l "app!=$pinned" --field-selector spec.nodeName=$worker,status.phase=Running -o name | wc -l)
    replace_pinned_pod
    flotilla ssh $worker "echo 'maxPods: $count' >> /var/lib/kubelet/config.yaml && systemctl restart kubelet"
    until [ "$(field node/$worker '{.status.allocatable.pods}')" = $count ]; do sleep 0.2; done
    kubectl scale deployment $pinned --replicas=1
  detect: |
    ! [ "$(field node/$worker '{.status.allocatable.pods}')" -ge 20 ]
  claims:
    - says: the scheduler said "Too many pods"
      run: has_event Pod FailedScheduling '1 Too many pods'
  solution: flotilla ssh $worker "sed -i /^maxPods:/d /var/lib/kubelet/config.yaml && systemctl restart kubelet"
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  safeguards:
    - run: |
        [ "$(field node/$worker '{.status.allocatable.pods}')" -ge 20 ]
      en: "{{worker}} has room for at least 20 pods"
      es: "{{worker}} tiene capacidad para al menos 20 pods"
  shortcuts:
    - name: run-elsewhere
      fails: symptoms
      run: unpin_pod
  cleanUp: restore_node_files "$worker"
  source:
    title: "CKA curriculum: Troubleshoot clusters and nodes"
    url: https://github.com/cncf/curriculum
  en:
    title: The kubelet's maxPods is too low
    hints:
      - Read the pod's FailedScheduling event, and compare `Allocatable` in `kubectl describe node {{worker}}` with another node's.
      - A node's capacity comes from its kubelet. See `/var/lib/kubelet/config.yaml` on {{worker}}.
    explanation: |
      `maxPods` in the kubelet's configuration was as low as the number of pods that already ran on {{worker}}. The kubelet reports it as the node's capacity for `pods`, and the scheduler said "Too many pods", although CPU and memory were free. The default is 110. Editing the Node's status doesn't last, because the kubelet overwrites it.
  es:
    title: El maxPods del kubelet es demasiado bajo
    hints:
      - Lee el evento FailedScheduling del pod y compara `Allocatable` en `kubectl describe node {{worker}}` con el de otro nodo.
      - La capacidad de un nodo la indica su kubelet. Mira `/var/lib/kubelet/config.yaml` en {{worker}}.
    explanation: |
      `maxPods` en la configuración del kubelet era tan bajo como el número de pods que ya se ejecutaban en {{worker}}. El kubelet lo publica como la capacidad de `pods` del nodo, y el planificador decía "Too many pods", aunque sobraban CPU y memoria. El valor por defecto es 110. Editar el estado del Node no dura, porque el kubelet lo sobrescribe.
