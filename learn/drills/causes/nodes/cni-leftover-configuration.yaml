apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: cni-leftover-configuration}
spec:
  level: 2
  layer: node
  needs: {realNodes: true}
  symptom: pinned-pod-down
  touches: [node, pod-creation]
  values:
    oldCni:
      - {cniFile: 05-cilium.conflist, cniPlugin: cilium-cni}
      - {cniFile: 10-calico.conflist, cniPlugin: calico}
      - {cniFile: 10-antrea.conflist, cniPlugin: antrea}
  setUp: save_node_files "$worker"
  break: |
    config='{"cniVersion": "0.4.0", "name": "k8s-pod-network", "plugins": [{"type": "'$cniPlugin'"}]}'
    flotilla ssh $worker "echo '$config' > /etc/cni/net.d/$cniFile"
    replace_pinned_pod
  detect: flotilla ssh $worker "test -e /etc/cni/net.d/$cniFile"
  claims:
    - says: Read the events of the pod
      run: has_event Pod FailedCreatePodSandBox "failed to find plugin \"$cniPlugin\" in path"
  solution: flotilla ssh $worker "rm /etc/cni/net.d/$cniFile"
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: flotilla ssh $worker 'systemctl restart kubelet'
  cleanUp: restore_node_files "$worker"
  source:
    title: "CKA curriculum: Understand extension interfaces (CNI, CSI, CRI, etc.)"
    url: https://github.com/cncf/curriculum
  en:
    title: A leftover CNI configuration takes precedence over the pod network's
    hints:
      - Read the events of the pod and the conditions of {{worker}}. Does this cluster use the plugin that they name?
      - Compare `/etc/cni/net.d` on {{worker}} with another node's.
    explanation: |
      `/etc/cni/net.d/{{cniFile}}` was left over from a network addon that had been uninstalled. The container runtime uses the first file of that directory in alphabetical order, so it looked for the plugin `{{cniPlugin}}`, and couldn't set up the network of any new pod. Deleting an addon's DaemonSet usually leaves its files on the nodes.
  es:
    title: Una configuración de CNI sobrante tiene prioridad sobre la de la red de pods
    hints:
      - Lee los eventos del pod y las condiciones de {{worker}}. ¿Usa este clúster el plugin que nombran?
      - Compara `/etc/cni/net.d` de {{worker}} con el de otro nodo.
    explanation: |
      `/etc/cni/net.d/{{cniFile}}` había quedado de un addon de red ya desinstalado. El runtime de contenedores usa el primer archivo de ese directorio por orden alfabético, así que buscaba el plugin `{{cniPlugin}}` y no podía configurar la red de ningún pod nuevo. Eliminar el DaemonSet de un addon suele dejar sus archivos en los nodos.
