apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: site-down}
spec:
  check: {run: page, en: "The site responds", es: "El sitio responde"}
  tickets:
    - {en: "The shop's site is down. Browsers can't even connect.", es: "El sitio de la tienda está caído. Los navegadores ni siquiera pueden conectarse."}
    - {en: "The uptime monitor gets no response from `{{web}}` since last night.", es: "El monitor de disponibilidad no recibe respuesta de `{{web}}` desde anoche."}
