# One replica, which sees only its own key. Apply this once for each replica that you run. For replica 2, from its folder:
#
#   kubectl create configmap seats-2 --from-file=cluster.yaml --from-file=settings.list
#   kubectl create secret generic seats-2 --from-file=replica-2.key
#   kubectl create secret generic seats-2-first-start --from-literal=new=true
#   sed -e s/NUMBER/2/g -e s/AVAILABLE/3/ -e s/VOLUME/data/ -e 's|IMAGE|registry.example.org/seats:1.0|' kubernetes.yaml | kubectl apply -f -
#   kubectl wait --for=create pod/seats-2-0
#   kubectl wait --for=condition=Initialized --timeout=1h pod/seats-2-0 && kubectl delete secret seats-2-first-start
#
# Add each of your service's *.properties to the first command. With MinBFT, add --from-file=usig-2 to the third.
# The 3 is n - f of the whole cluster, however few of its replicas you run.
# The last command matters: a replica that later loses its disk must not take itself for a new one.
# Quorate's docs/operate/kubernetes.md explains addresses, updates and new keys.
apiVersion: v1
kind: Service
metadata:
  name: seats-NUMBER
spec:
  # Use LoadBalancer if members are outside this Kubernetes cluster.
  type: ClusterIP
  # Replicas have to find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app: seats, replica: "NUMBER"}
  ports:
    - {name: members, port: 17000}
---
# Covers all replicas in this namespace.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: seats
spec:
  # n - f of the whole cluster. Kubernetes cannot see the replicas that run elsewhere, so they count as down.
  # Not maxUnavailable: that counts only the pods that exist.
  minAvailable: AVAILABLE
  selector:
    matchLabels: {app: seats}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: seats
spec:
  podSelector:
    matchLabels: {app: seats}
  policyTypes: [Ingress]
  ingress:
    # Members prove their keys.
    - ports: [{port: 17000}]
    # The pages have no password. The kubelet's probes always get through.
    - ports: [{port: 17100}]
      from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: seats-NUMBER
spec:
  serviceName: seats-NUMBER
  replicas: 1
  # Kubernetes cannot know whether the other replicas can spare this one. Ask the cluster, then delete the pod.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: seats, replica: "NUMBER"}
  template:
    metadata:
      labels: {app: seats, replica: "NUMBER"}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "17100"
    spec:
      terminationGracePeriodSeconds: 40
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: seats}
      initContainers:
        - name: files
          image: IMAGE
          command:
            - /bin/sh
            - -ec
            - |
              umask 077
              if [ -e /first-start/new ] && [ -e /data/given/first-start ] &&
                [ "$(sha256sum </config/cluster.yaml)" != "$(cat /data/given/cluster.yaml)" ]; then
                echo "This volume was started with another cluster.yaml. For a new or restored cluster, give the volume a new name."
                echo "If the cluster is the same, delete the Secret of the first start."
                exit 1
              fi
              # The replica updates its configuration and its key. So each version of a given file is installed only once.
              mkdir -p /data/given
              for file in /config/* /keys/*; do
                name=${file##*/}
                sum=$(sha256sum <"$file")
                if [ "$sum" != "$(cat /data/given/$name 2>/dev/null)" ]; then
                  cp "$file" /data/$name
                  sync /data/$name
                  echo "$sum" > /data/given/$name
                fi
              done
              # A replica is new only once for each volume, and only then may it get a copy of its USIG.
              for key in /keys/replica-*.key; do
                n=${key##*-}
                n=${n%.key}
                if [ -e /first-start/new ] && [ ! -e /data/given/first-start ]; then
                  while [ -e /first-start/restored ] && [ ! -e /data/store-$n ]; do
                    echo "Waiting for the restored store-$n: see kubernetes-tools.md"
                    sleep 5
                  done
                  for file in /first-start/*; do
                    name=${file##*/}
                    [ $name = new ] || [ $name = restored ] || [ -e /data/usig-$n/$name ] || install -D -t /data/usig-$n "$file"
                  done
                  touch /data/replica-$n.new
                  sync -f /data
                  touch /data/given/first-start
                elif [ -e /first-start/new ]; then
                  echo "Delete the Secret of the first start: with it, a lost volume would pass for a new one"
                fi
              done
              # fsGroup opens files to the group, and a replica refuses keys that others may read.
              find /data -name lost+found -prune -o -type f -exec chmod 600 {} +
              sync -f /data
          # A namespace with a quota refuses containers without these.
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            limits: {cpu: "1", memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: VOLUME, mountPath: /data}
            - {name: config, mountPath: /config}
            - {name: keys, mountPath: /keys}
            - {name: first-start, mountPath: /first-start}
      containers:
        - name: replica
          image: IMAGE
          args: [replica, /data, "NUMBER", --http, "0.0.0.0:17100"]
          ports:
            - {name: members, containerPort: 17000}
            - {name: http, containerPort: 17100}
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /live, port: http}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {cpu: "4", memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: VOLUME, mountPath: /data}
            # RocksDB's native library is unpacked there.
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: seats-NUMBER}
        - name: keys
          secret: {secretName: seats-NUMBER}
        - name: first-start
          secret: {secretName: seats-NUMBER-first-start, optional: true}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        # Begins the name of the claim. A restored cluster needs a new one.
        name: VOLUME
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
