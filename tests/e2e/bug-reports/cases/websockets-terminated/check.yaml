apiVersion: flotilla.dev/v1alpha1
kind: Check
requests:
  - {host: sync, port: 8080, path: /ws, websocket: {send: hello}}
