apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: kubelet-disabled}
spec:
  level: 1
  layer: node
  needs: {realNodes: true}
  symptom: pinned-pod-down
  touches: [node, pod-creation]
  setUp: save_node_files "$worker"
  break: |
    flotilla ssh $worker 'systemctl disable --now kubelet'
    replace_pinned_pod
  detect: |
    ! flotilla ssh $worker 'systemctl is-enabled kubelet && systemctl is-active kubelet'
  claims:
    - says: Read both the `Loaded` and the `Active` line
      run: |
        node_shows $worker 'Loaded: .*disabled' 'systemctl status kubelet' && node_shows $worker 'Active: inactive \(dead\)' 'systemctl status kubelet'
    - says: after about a minute the node became NotReady
      run: node_is $worker NotReady
  solution: flotilla ssh $worker 'systemctl enable --now kubelet'
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  safeguards:
    - run: flotilla ssh $worker 'systemctl is-enabled kubelet'
      en: The repair would survive a reboot of {{worker}}
      es: La reparación sobreviviría a un reinicio de {{worker}}
  shortcuts:
    - name: start-without-enabling
      fails: safeguards
      run: flotilla ssh $worker 'systemctl start kubelet'
  cleanUp: restore_node_files "$worker"
  source:
    title: "CKA curriculum: Troubleshoot clusters and nodes"
    url: https://github.com/cncf/curriculum
  en:
    title: The kubelet was stopped and disabled
    hints:
      - No new pod starts on {{worker}}. Log in with `flotilla ssh {{worker}}`, and look at the node's services.
      - Read both the `Loaded` and the `Active` line of `systemctl status kubelet`.
    explanation: |
      The kubelet on {{worker}} had been stopped and disabled. Its containers kept running, but nothing started new ones or renewed the node's Lease, so after about a minute the node became NotReady. `systemctl start` only lasts until the next reboot. `systemctl enable --now kubelet` also makes it start with the node.
  es:
    title: El kubelet estaba detenido y deshabilitado
    hints:
      - En {{worker}} no arranca ningún pod nuevo. Entra con `flotilla ssh {{worker}}` y examina los servicios del nodo.
      - Lee tanto la línea `Loaded` como la línea `Active` de `systemctl status kubelet`.
    explanation: |
      El kubelet de {{worker}} estaba detenido y deshabilitado. Sus contenedores seguían en ejecución, pero nada arrancaba otros nuevos ni renovaba el Lease del nodo, así que al cabo de un minuto el nodo pasó a NotReady. `systemctl start` solo dura hasta el siguiente reinicio. `systemctl enable --now kubelet` hace además que arranque con el nodo.
