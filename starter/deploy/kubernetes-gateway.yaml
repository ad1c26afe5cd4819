# Two gateways at https://seats-gateway:8400, for the pods in this namespace that have the label seats-caller=true.
# From the folder with their client's key, and with a certificate for the name seats-gateway:
#
#   (umask 077 && openssl rand -hex 32 > gateway.token)
#   kubectl create secret generic seats-gateway --from-file=cluster.yaml --from-file=client-1.key --from-file=gateway.token
#   kubectl create secret tls seats-gateway-tls --cert=chain.pem --key=key.pem
#   sed 's|IMAGE|registry.example.org/seats:1.0|' kubernetes-gateway.yaml | kubectl apply -f -
#
# A renewed certificate takes effect by itself. After a change of the cluster, the key or the tokens, update the first Secret, and run:
#
#   kubectl rollout restart deployment seats-gateway
apiVersion: v1
kind: Service
metadata:
  name: seats-gateway
spec:
  selector: {app: seats-gateway}
  ports:
    - {name: https, port: 8400}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: seats-gateway
spec:
  podSelector:
    matchLabels: {app: seats-gateway}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8400}]
      from:
        - podSelector:
            matchLabels: {seats-caller: "true"}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: seats-gateway
spec:
  replicas: 2
  selector:
    matchLabels: {app: seats-gateway}
  template:
    metadata:
      # Not the replicas' label: their disruption budget must not count a gateway.
      labels: {app: seats-gateway}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/scheme: https
        prometheus.io/port: "8400"
    spec:
      # A stop takes up to 5 s for --drain, 20 s for pooled connections, and 20 s for the last calls.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: gateway
          image: IMAGE
          command:
            - /bin/sh
            - -ec
            - |
              # The gateway refuses keys and tokens that others may read, as those in a Secret's volume are.
              install -m 600 /keys/* /data
              echo "Each start uses the Secret's cluster.yaml: update it after every reconfiguration, or a restart may lock the gateway out"
              exec java -Xmx256m -jar /app/seats.jar gateway /data \
                --http 0.0.0.0:8400 --tls-cert /tls/tls.crt --tls-key /tls/tls.key --name seats-gateway
          ports:
            - {name: https, containerPort: 8400}
          readinessProbe:
            httpGet: {path: /ready, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /live, port: https, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          resources:
            requests: {cpu: 500m, memory: 768Mi}
            limits: {cpu: "2", memory: 768Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: keys, mountPath: /keys}
            - {name: tls, mountPath: /tls}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          emptyDir: {medium: Memory}
        - name: keys
          secret: {secretName: seats-gateway}
        - name: tls
          secret: {secretName: seats-gateway-tls}
        - name: tmp
          emptyDir: {}
