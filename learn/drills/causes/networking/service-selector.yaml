apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: service-selector}
spec:
  level: 1
  symptom: checkout-fails
  touches: [service/api]
  values:
    selectorSuffix: [service, app, prod]
  break: kubectl set selector service $api app=$api-$selectorSuffix
  detect: test "$(field service/$api '{.spec.selector.app}')" = $api-$selectorSuffix
  claims:
    - says: The logs of `{{web}}` say which connection fails
      run: |
        app_logs $web "error: GET http://$api: .*Connection refused"
    - says: the Service just had no endpoints
      run: shows "^$api-.*<unset> +<unset>" kubectl get endpointslices
  solution: kubectl set selector service $api app=$api
  shortcuts:
    - name: call-a-pod-directly
      fails: restart
      run: kubectl set env deployment/$web API_URL=http://$(field pod/$(api_pod) '{.status.podIP}'):$apiPort
  source: {title: "CKA curriculum: Use ClusterIP, NodePort, LoadBalancer service types and endpoints", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Service's selector matches no pods
    hints:
      - The logs of `{{web}}` say which connection fails. Does that Service have endpoints?
      - Compare the selector in `kubectl describe service {{api}}` with `kubectl get pods --show-labels`.
    explanation: |
      The Service `{{api}}` selected `app={{api}}-{{selectorSuffix}}`, but the pods have the label `app={{api}}`. A selector that matches nothing is valid, so there was no error: the Service just had no endpoints, and kube-proxy rejected connections to it. `kubectl get endpointslices` shows this at a glance.
  es:
    title: El selector de un Service no coincide con ningún pod
    hints:
      - Los logs de `{{web}}` dicen qué conexión falla. ¿Tiene endpoints ese Service?
      - Compara el selector de `kubectl describe service {{api}}` con `kubectl get pods --show-labels`.
    explanation: |
      El Service `{{api}}` seleccionaba `app={{api}}-{{selectorSuffix}}`, pero los pods tienen la etiqueta `app={{api}}`. Un selector que no coincide con nada es válido, así que no hubo ningún error: el Service simplemente no tenía endpoints, y kube-proxy rechazaba las conexiones. `kubectl get endpointslices` lo muestra de un vistazo.
