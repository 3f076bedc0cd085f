apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: kubelet-removed-flag}
spec:
  level: 2
  layer: node
  needs: {realNodes: true}
  symptom: pinned-pod-down
  touches: [node, pod-creation]
  values:
    removedKubeletFlag: [network-plugin=cni, container-runtime=remote, image-pull-progress-deadline=5m]
  setUp: save_node_files "$worker"
  break: |
    flotilla ssh $worker "echo KUBELET_EXTRA_ARGS=--$removedKubeletFlag > /etc/default/kubelet && systemctl restart kubelet"
    replace_pinned_pod
  detect: flotilla ssh $worker "grep -q '^KUBELET_EXTRA_ARGS=.*--$removedKubeletFlag' /etc/default/kubelet"
  claims:
    - says: The journal names a flag
      run: |
        kubelet_logs $worker "unknown flag: --${removedKubeletFlag%%=*}"
    - says: "`systemctl cat kubelet` says where else flags come from"
      run: node_shows $worker /etc/default/kubelet 'systemctl cat kubelet'
  solution: flotilla ssh $worker 'echo KUBELET_EXTRA_ARGS= > /etc/default/kubelet && systemctl restart kubelet'
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  shortcuts:
    - name: run-elsewhere
      fails: symptoms
      run: unpin_pod
  cleanUp: restore_node_files "$worker"
  source:
    title: "CKA curriculum: Manage the lifecycle of Kubernetes clusters"
    url: https://github.com/cncf/curriculum
  en:
    title: The kubelet is started with a flag that no longer exists
    hints:
      - No new pod starts on {{worker}}. Log in with `flotilla ssh {{worker}}`, and look at the node's services.
      - The journal names a flag, but it isn't in `config.yaml`. `systemctl cat kubelet` says where else flags come from.
    explanation: |
      `KUBELET_EXTRA_ARGS` in `/etc/default/kubelet` had `--{{removedKubeletFlag}}`, a flag from the days of dockershim that Kubernetes has removed. The kubelet exits on an unknown flag. Upgrades don't touch this file, so a flag can sit there for years and then break the node with the release that drops it.
  es:
    title: El kubelet se arranca con una opción que ya no existe
    hints:
      - En {{worker}} no arranca ningún pod nuevo. Entra con `flotilla ssh {{worker}}` y examina los servicios del nodo.
      - El journal nombra una opción, pero no está en `config.yaml`. `systemctl cat kubelet` dice de dónde más vienen las opciones.
    explanation: |
      `KUBELET_EXTRA_ARGS` en `/etc/default/kubelet` tenía `--{{removedKubeletFlag}}`, una opción de la época de dockershim que Kubernetes ha eliminado. El kubelet termina ante una opción desconocida. Las actualizaciones no tocan este archivo, así que una opción puede pasar años ahí y romper el nodo con la versión que la elimina.
