apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: kubelet-cluster-dns}
spec:
  level: 3
  layer: node
  needs: {realNodes: true}
  symptom: checkout-fails
  touches: [node, dns, pod-creation]
  setUp: save_node_files "$workers"
  break: |
    dns=$(kubectl get service kube-dns -n kube-system -o 'jsonpath={.spec.clusterIP}')
    for node in $workers; do
      flotilla ssh $node "sed -i 's/- $dns\$/- ${dns}0/' /var/lib/kubelet/config.yaml && systemctl restart kubelet"
    done
    wait_for_kubelets "$workers"
    kubectl delete pods -l app=$web
  detect: |
    dns=$(kubectl get service kube-dns -n kube-system -o 'jsonpath={.spec.clusterIP}')
    on_any "$workers" "grep -q -- '- ${dns}0' /var/lib/kubelet/config.yaml" || kubectl exec deployment/$web -- grep -q "${dns}0" /etc/resolv.conf
  claims:
    - says: Compare the pod's `/etc/resolv.conf` with the Service `kube-dns`
      run: shows "^nameserver $(field service/kube-dns '{.spec.clusterIP}' -n kube-system)0" kubectl exec deployment/$web -- cat /etc/resolv.conf
    - says: older pods kept working
      run: fetch_from deployment/$api http://$db/healthz
  solution: |
    dns=$(kubectl get service kube-dns -n kube-system -o 'jsonpath={.spec.clusterIP}')
    for node in $workers; do
      flotilla ssh $node "sed -i 's/- ${dns}0\$/- $dns/' /var/lib/kubelet/config.yaml && systemctl restart kubelet"
    done
    kubectl delete pods --all --wait=false
  restart: restart_kubelets "$workers"
  safeguards:
    - run: |
        dns=$(kubectl get service kube-dns -n kube-system -o 'jsonpath={.spec.clusterIP}')
        for node in $workers; do kubectl get --raw /api/v1/nodes/$node/proxy/configz | grep -qF "\"$dns\"" || exit 1; done
      en: Every worker is repaired, also for other teams' pods
      es: Todos los workers están reparados, también para los pods de otros equipos
  shortcuts:
    - name: set-nameserver-in-pods
      fails: safeguards
      run: |
        dns=$(kubectl get service kube-dns -n kube-system -o 'jsonpath={.spec.clusterIP}')
        for workload in deployment/$web deployment/$api; do
          patch_pods $workload '{"dnsPolicy":"None","dnsConfig":{"nameservers":["'$dns'"],"searches":["'$namespace'.svc.cluster.local"]}}'
        done
  cleanUp: restore_node_files "$workers"
  source:
    title: "CKA curriculum: Troubleshoot services and networking"
    url: https://github.com/cncf/curriculum
  en:
    title: The kubelets give pods the wrong address for cluster DNS
    hints:
      - "{{web}} can't resolve names, although the DNS pods are healthy. Which server does it ask?"
      - Compare the pod's `/etc/resolv.conf` with the Service `kube-dns`. The kubelet writes that file, from `/var/lib/kubelet/config.yaml`.
    explanation: |
      `clusterDNS` in the workers' kubelet configuration wasn't the cluster IP of the Service `kube-dns`. The kubelet writes it into a pod's `/etc/resolv.conf` when it creates the pod, so older pods kept working and only new ones failed. For the same reason, pods must be recreated after the repair.
  es:
    title: Los kubelets dan a los pods una dirección equivocada para el DNS del clúster
    hints:
      - "{{web}} no puede resolver nombres, aunque los pods de DNS están sanos. ¿A qué servidor pregunta?"
      - Compara el `/etc/resolv.conf` del pod con el Service `kube-dns`. Ese archivo lo escribe el kubelet, a partir de `/var/lib/kubelet/config.yaml`.
    explanation: |
      `clusterDNS` en la configuración del kubelet de los workers no era la IP del Service `kube-dns`. El kubelet la escribe en el `/etc/resolv.conf` de un pod al crearlo, así que los pods antiguos seguían funcionando y solo fallaban los nuevos. Por el mismo motivo, hay que volver a crear los pods después de la reparación.
