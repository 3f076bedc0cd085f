apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: service-port-name}
spec:
  level: 2
  symptom: checkout-fails
  touches: [service/api, api]
  values:
    portName: [web, rest, http-api]
  break: |
    probe='{"httpGet":{"port":"'$portName'"}}'
    redeploy $api '{"containers":[{"name":"api","ports":[{"containerPort":'$apiPort',"name":"'$portName'"}],"readinessProbe":'$probe',"livenessProbe":'$probe'}]}'
  detect: |
    [ "$(field service/$api '{.spec.ports[0].targetPort}')" = http ] && [ "$(pod_field deployment/$api 'containers[0].ports[0].name')" != http ]
  claims:
    - says: listed their addresses without a port
      run: pods_are_ready -l app=$api && shows "^$api-.* <unset> +[0-9]" kubectl get endpointslices
  solution: |
    kubectl patch service $api -p '{"spec":{"ports":[{"port":80,"targetPort":"'$portName'"}]}}'
  shortcuts:
    - {name: restart, fails: symptoms, run: kubectl rollout restart deployment/$api}
  source: {title: "CKA curriculum: Use ClusterIP, NodePort, LoadBalancer service types and endpoints", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Service refers to a port name that its pods don't have
    hints:
      - The pods of `{{api}}` are ready, and the selector matches. Look at the PORTS column of `kubectl get endpointslices`.
      - The Service's `targetPort` is a name. Where is that name defined?
    explanation: |
      The container's port was renamed to `{{portName}}`, but the Service still had `targetPort: http`. A named target port is looked up in each pod. These pods had no such port, so the EndpointSlice listed their addresses without a port, and kube-proxy had nowhere to send connections.
  es:
    title: Un Service usa un nombre de puerto que sus pods no tienen
    hints:
      - Los pods de `{{api}}` están listos y el selector coincide. Mira la columna PORTS de `kubectl get endpointslices`.
      - El `targetPort` del Service es un nombre. ¿Dónde se define ese nombre?
    explanation: |
      El puerto del contenedor pasó a llamarse `{{portName}}`, pero el Service seguía con `targetPort: http`. Un puerto de destino con nombre se busca en cada pod. Estos pods no lo tenían, así que el EndpointSlice mostraba sus direcciones sin puerto, y kube-proxy no tenía adónde enviar las conexiones.
