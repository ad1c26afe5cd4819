# A pod for the operator commands. It reaches addresses like seats-2:17000, and has the volume of a stopped replica as /data:
#
#   kubectl scale statefulset seats-2 --replicas=0
#   kubectl wait --for=delete --timeout=2m pod/seats-2-0
#   sed -e s/CLAIM/data-seats-2-0/ -e 's|IMAGE|registry.example.org/seats:1.0|' kubernetes-tools.yaml | kubectl create -f -
#   kubectl wait --for=condition=Ready --timeout=10m pod/seats-tools
#   kubectl exec seats-tools -- java -jar /app/seats.jar verify /data
#   kubectl delete pod seats-tools
#   kubectl scale statefulset seats-2 --replicas=1
#
# To leave the replica running, omit its three commands, and let sed delete the claim's line: -e /CLAIM/d.
# Quorate's docs/operate/kubernetes-tools.md has the steps of a restore.
apiVersion: v1
kind: Pod
metadata:
  name: seats-tools
  # Not the replicas' label: their disruption budget must not count this pod.
  labels: {app: seats-tools}
spec:
  restartPolicy: Never
  # As a container's first process, sleep ignores SIGTERM.
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: tools
      image: IMAGE
      command: [sleep, infinity]
      workingDir: /tmp
      # Commands that replay calls need as much memory as a replica.
      resources:
        requests: {cpu: 100m, memory: 2Gi}
        limits: {cpu: "4", memory: 2Gi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tmp, mountPath: /tmp}
  volumes:
    # Without a claim, this is an empty directory.
    - name: data
      persistentVolumeClaim: {claimName: CLAIM}
    - name: tmp
      emptyDir: {}
