apiVersion: flotilla.dev/v1alpha1
kind: Check
requests:
  - {host: web, port: 8080, method: POST, path: "/labels/{{id}}"}
processed:
  request: {host: web, port: 8080, path: "/done/{{id}}"}
