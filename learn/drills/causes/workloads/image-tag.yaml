apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: image-tag}
spec:
  level: 1
  symptom: rollout-stuck
  touches: [api]
  values:
    wrongImage: ["lab/shop:2", "lab/shop:v2.0", "labs/shop:v2"]
  break: kubectl set image deployment/$api api=$wrongImage
  detect: test "$(pod_field deployment/$api 'containers[0].image')" = $wrongImage
  claims:
    - says: Look at the status of the newest pod, and at its events
      run: has_status $api 'ErrImagePull|ImagePullBackOff' && has_event Pod Failed "Failed to pull image \"$wrongImage\""
    - says: The rolling update kept both old pods
      run: |
        [ "$(field deployment/$api '{.status.availableReplicas}/{.status.replicas}')" = 2/3 ]
  solution: kubectl set image deployment/$api api=lab/shop:v2
  shortcuts:
    - {name: roll-back, fails: symptoms, run: roll_back}
  source: {title: "CKA curriculum: Understand application deployments and how to perform rolling update and rollbacks", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Deployment names an image that doesn't exist
    hints:
      - Look at the status of the newest pod, and at its events.
      - Compare the pod's image with the one in the ticket, character by character.
    explanation: |
      The Deployment asked for `{{wrongImage}}` instead of `lab/shop:v2`. The API server doesn't check images, so the error only appeared when the kubelet tried to pull it. The rolling update kept both old pods, because it only removes one when a new one is available.
  es:
    title: Un Deployment nombra una imagen que no existe
    hints:
      - Mira el estado del pod más reciente y sus eventos.
      - Compara la imagen del pod con la del ticket, carácter por carácter.
    explanation: |
      El Deployment pedía `{{wrongImage}}` en lugar de `lab/shop:v2`. El servidor de la API no comprueba las imágenes, así que el error solo apareció cuando el kubelet intentó descargarla. La actualización progresiva conservó los dos pods antiguos, porque solo retira uno cuando hay uno nuevo disponible.
