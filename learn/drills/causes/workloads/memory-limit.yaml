apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: memory-limit}
spec:
  level: 1
  symptom: checkout-fails
  touches: [api]
  break: |
    redeploy $api '{"containers":[{"name":"api","resources":{"limits":{"memory":"16Mi"}}}]}'
  detect: test "$(pod_field deployment/$api 'containers[0].resources.limits.memory')" = 16Mi
  claims:
    - says: its status says `OOMKilled` with exit code 137
      run: |
        shows 'Reason: +OOMKilled' kubectl describe pods -l app=$api && shows 'Exit Code: +137' kubectl describe pods -l app=$api
    - says: The log says how much memory the start takes
      run: app_logs $api 'takes 24 MiB'
  solution: kubectl set resources deployment $api --limits=memory=64Mi
  shortcuts:
    - name: remove-the-limit
      fails: safeguards
      run: |
        patch_pods deployment/$api '{"containers":[{"name":"api","resources":{"limits":null}}]}'
  source: {title: "CKA curriculum: Monitor cluster and application resource usage", url: "https://github.com/cncf/curriculum"}
  en:
    title: A container's memory limit is lower than what it needs
    hints:
      - Why did the containers of `{{api}}` last terminate? `kubectl describe pod` shows it.
      - The log says how much memory the start takes. Compare it with the limit.
    explanation: |
      The memory limit was 16Mi, but `{{api}}` needs 24 MiB while it starts. When a container exceeds its limit, the kernel kills it, and its status says `OOMKilled` with exit code 137. A limit has to cover the peak, not the usage that `kubectl top` shows afterward.
  es:
    title: El límite de memoria de un contenedor es menor de lo que necesita
    hints:
      - ¿Por qué terminaron por última vez los contenedores de `{{api}}`? `kubectl describe pod` lo muestra.
      - El log dice cuánta memoria requiere el arranque. Compárala con el límite.
    explanation: |
      El límite de memoria era de 16Mi, pero `{{api}}` necesita 24 MiB mientras arranca. Cuando un contenedor supera su límite, el kernel lo mata, y su estado indica `OOMKilled` con el código de salida 137. Un límite debe cubrir el pico, no el consumo que `kubectl top` muestra después.
