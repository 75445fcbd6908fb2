# Three shards of your game on Kubernetes. Build and push the image of docs/guide/deploying.md, write its name below, then create the key and apply this file:
#
#   kubectl create namespace tickmesh
#   kubectl -n tickmesh create secret generic tickmesh-cluster-key --from-literal=cluster.key="$(openssl rand -base64 32)"
#   kubectl -n tickmesh apply -f deploy/kubernetes/tickmesh.yaml
#
# A new version replaces one shard after the other (docs/operations/releases.md#rolling-updates). The second command goes back:
#
#   kubectl -n tickmesh set image statefulset/tickmesh shard=registry.example/my-game:2
#   kubectl -n tickmesh rollout undo statefulset/tickmesh
#
# autoscaling-keda.yaml adds and removes shards as the load changes.
#
# The Secret is created by hand, so that no file has the key. secret.example.yaml shows its format.

# Shards find each other by this name. It resolves to the addresses of all pods, ready or not, because a shard is ready only after it has found the others.
apiVersion: v1
kind: Service
metadata:
  name: tickmesh-cluster
  namespace: tickmesh
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: tickmesh }
  ports:
    - { name: cluster-tcp, port: 7946, protocol: TCP }
    - { name: cluster-udp, port: 7946, protocol: UDP }
---
# Players connect here, to any shard that is ready. With `--ingress proxy`, that shard passes their messages on to the one that runs their room.
apiVersion: v1
kind: Service
metadata:
  name: tickmesh
  namespace: tickmesh
spec:
  selector: { app: tickmesh }
  ports:
    - { name: game, port: 80, targetPort: game }
---
# Kubernetes may stop only one shard at a time, because a cluster of three survives the loss of one.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: tickmesh
  namespace: tickmesh
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: tickmesh } }
---
# A StatefulSet, because a shard's name and disk must stay the same after a restart.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: tickmesh
  namespace: tickmesh
spec:
  serviceName: tickmesh-cluster
  # Before the first start, list all shards in --found below. Shards that you add later join by themselves.
  # With autoscaling-keda.yaml, remove this line as that file describes.
  replicas: 3
  # A removed shard has given its matches away. Its saved membership would be outdated when the name is used again.
  persistentVolumeClaimRetentionPolicy: { whenScaled: Delete, whenDeleted: Retain }
  # Start all pods at once: a new cluster needs a majority, so the first pod would wait for the second for ever.
  podManagementPolicy: Parallel
  # Gives all matches new standbys before the next shard stops. Some versions of Kubernetes ignore this for pods that
  # start in parallel, so the readiness probe below has its own wait.
  minReadySeconds: 15
  selector: { matchLabels: { app: tickmesh } }
  template:
    metadata:
      labels: { app: tickmesh }
    spec:
      # preStop takes 5 s, the drain up to 30 s (--drain-ms), and the shard gets 15 s more to end.
      terminationGracePeriodSeconds: 50
      # 1000 is the user `node` of the image. The volume belongs to it.
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      # Otherwise Kubernetes sets TICKMESH_PORT, because a Service is called tickmesh.
      enableServiceLinks: false
      # If a node fails, all its shards fail, so spread them evenly. It takes three nodes to survive the loss of one.
      # A full node keeps further pods pending. If some nodes are small or meant for other work, add a nodeSelector.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          # Nodes that are dead, cordoned or part of the control plane do not count.
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: tickmesh } }
      containers:
        - name: shard
          image: registry.example/my-game:1
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            # Standbys and voters are spread over zones. A pod's host name is not that of its machine.
            - name: TICKMESH_ZONE
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
            # Without this Secret, /metrics is closed. autoscaling-keda.yaml needs it.
            - name: TICKMESH_METRICS_TOKEN
              valueFrom: { secretKeyRef: { name: tickmesh-metrics, key: token, optional: true } }
          args:
            - --cluster=my-game
            - --name=$(POD_NAME)
            - --host=0.0.0.0
            - --port=8081
            - --cluster-port=7946
            # A pod gets a new address at each start, but keeps its name.
            - --advertise=$(POD_IP)
            - --join=tickmesh-cluster.tickmesh.svc.cluster.local:7946
            - --found=tickmesh-0,tickmesh-1,tickmesh-2
            - --key-file=/etc/tickmesh/cluster.key
            - --data-dir=/var/lib/tickmesh
            # Only one address is public, so players cannot be redirected to another shard.
            - --ingress=proxy
            - --public-url=wss://game.example
            # The addresses of the Ingress controller. Without them, all players count as one address, with the limits of one.
            - --trusted-proxies=private
          ports:
            - { name: game, containerPort: 8081 }
            - { name: cluster-tcp, containerPort: 7946, protocol: TCP }
            - { name: cluster-udp, containerPort: 7946, protocol: UDP }
          # Checks only that the process works, not the cluster. A shard that is cut off must not be restarted: its rooms are paused, and continue later.
          livenessProbe:
            httpGet: { path: /healthz, port: game }
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 6
          # Whether new players may be sent here. Beside shards of another version, a new one is on trial for 45 s, while
          # some matches move to it. If they keep failing there, it does not become ready, and the rollout stops.
          readinessProbe:
            httpGet: { path: "/readyz?trial=45", port: game }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 1
          lifecycle:
            preStop:
              # Waits until the Service sends no more players here. Then SIGTERM lets the shard give its matches away and leave the cluster.
              exec: { command: ["sleep", "5"] }
          # No CPU limit: throttling delays ticks, and to other shards it looks like a stalled machine.
          resources:
            requests: { cpu: "1", memory: 256Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /var/lib/tickmesh }
            - { name: cluster-key, mountPath: /etc/tickmesh, readOnly: true }
      volumes:
        - name: cluster-key
          secret: { secretName: tickmesh-cluster-key, defaultMode: 0440 }
  # Kubernetes refuses any change of this part. docs/operations/kubernetes.md#larger-volumes has the steps.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        # For the membership, the journals of running matches, and crash files. On a full disk, matches wait.
        resources: { requests: { storage: 2Gi } }
