apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: kube-proxy-node-selector}
spec:
  level: 2
  layer: cluster
  needs: {realNodes: true}
  symptom: checkout-fails
  touches: [node, kube-proxy, dns, pod-creation]
  break: |
    kubectl patch daemonset kube-proxy -n kube-system -p '{"spec":{"template":{"spec":{"nodeSelector":{"kubernetes.io/os":"Linux"}}}}}'
    while kubectl get pods -n kube-system -l k8s-app=kube-proxy -o name | grep -q .; do sleep 0.2; done
    replace_pods $api
  detect: kubectl get daemonset kube-proxy -n kube-system -o 'jsonpath={.spec.template.spec.nodeSelector}' | grep -q Linux
  claims:
    - says: reported a healthy 0 of 0
      run: shows '^kube-proxy +0 +0 +0 ' kubectl get daemonsets -n kube-system
    - says: The pods are ready and the Services have endpoints
      run: pods_are_ready -l app=$api && shows "$(pod_ip $api)" kubectl get endpointslices
  solution: kubectl patch daemonset kube-proxy -n kube-system -p '{"spec":{"template":{"spec":{"nodeSelector":{"kubernetes.io/os":"linux"}}}}}'
  restart: kubectl delete pods -n kube-system -l k8s-app=kube-proxy
  safeguards:
    - run: for node in $controlPlanes $workers; do pods_are_ready -n kube-system -l k8s-app=kube-proxy --field-selector spec.nodeName=$node || exit 1; done
      en: Services work on every node
      es: Los Services funcionan en todos los nodos
  shortcuts:
    - name: delete-pods
      fails: symptoms
      run: replace_pods $api
  cleanUp: kubectl patch daemonset kube-proxy -n kube-system -p '{"spec":{"template":{"spec":{"nodeSelector":{"kubernetes.io/os":"linux"}}}}}'
  source:
    title: "CKA curriculum: Troubleshoot services and networking"
    url: https://github.com/cncf/curriculum
  en:
    title: kube-proxy's node selector matches no node
    hints:
      - The pods are ready and the Services have endpoints, but no cluster IP works, not even that of DNS. What implements cluster IPs?
      - "`kubectl get daemonsets -n kube-system` wants zero pods. Compare its node selector with `kubectl get nodes --show-labels`."
    explanation: |
      The DaemonSet selected `kubernetes.io/os: Linux`, but label values are case-sensitive, and nodes have `linux`. So its controller deleted all kube-proxy pods, and reported a healthy 0 of 0. Flotilla's kube-proxy relays connections itself by default, so Services failed at once. Upstream's leaves its rules in the kernel, and a Service fails as soon as its pods are replaced.
  es:
    title: El selector de nodos de kube-proxy no coincide con ningún nodo
    hints:
      - Los pods están listos y los Services tienen endpoints, pero no funciona ninguna IP de clúster, ni siquiera la del DNS. ¿Qué implementa esas IP?
      - "`kubectl get daemonsets -n kube-system` quiere cero pods. Compara su selector de nodos con `kubectl get nodes --show-labels`."
    explanation: |
      El DaemonSet seleccionaba `kubernetes.io/os: Linux`, pero los valores de las etiquetas distinguen mayúsculas, y los nodos tienen `linux`. Su controlador eliminó todos los pods de kube-proxy e informaba de un saludable 0 de 0. Por defecto, el kube-proxy de Flotilla retransmite él mismo las conexiones, así que los Services fallaron enseguida. El de upstream deja sus reglas en el kernel, y un Service falla en cuanto se sustituyen sus pods.
