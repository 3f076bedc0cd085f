/**
 * A pod on the given node whose web server responds with the pod's name. The node must already have
 * the busybox image.
 */
export const webPod = (name: string, node: string): string => `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, labels: {app: ${name}, web: "yes"}}
spec:
  nodeName: ${node}
  terminationGracePeriodSeconds: 1
  tolerations: [{operator: Exists}]
  containers:
  - name: web
    image: busybox:1
    command: [sh, -c, "echo ${name} > /www/index.html; dd if=/dev/zero of=/www/large bs=1M count=20; exec httpd -f -p 8080 -h /www"]
    readinessProbe: {httpGet: {port: 8080, path: /}, periodSeconds: 1}
`;
