apiVersion: flotilla.dev/v1alpha1
kind: Check
requests:
  - {host: web, port: 8080, method: POST, path: "/statements/{{id}}"}
processed:
  request: {host: web, port: 8080, path: "/done/{{id}}"}
