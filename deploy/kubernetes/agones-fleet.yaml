# A fleet of your own game for Agones, in which each server runs alone. docs/operations/agones.md explains it. It was not run against a real Agones.
# Build and push the image of docs/guide/deploying.md, write its name below, then apply this file:
#
#   kubectl apply -f deploy/kubernetes/agones-fleet.yaml
#
# It uses the namespace `default`, because Agones runs game servers only in namespaces that it was told about at its installation.
apiVersion: agones.dev/v1
kind: Fleet
metadata:
  name: tickmesh
  namespace: default
spec:
  replicas: 2
  template:
    spec:
      ports:
        # Agones gives each server a port of its node, by default from 7000 to 8000. Without `protocol`, that would be UDP.
        - { name: game, portPolicy: Dynamic, containerPort: 7654, protocol: TCP }
      # The server reports once a second. Agones deletes it with its matches after 30 s of silence.
      health: { initialDelaySeconds: 15, periodSeconds: 5, failureThreshold: 6 }
      template:
        spec:
          # No serviceAccountName: Agones then sets the one that its sidecar needs, and hides the token from the game.
          # Shards with a Lease as their tie-breaker need `serviceAccountName: tickmesh`, from authority.yaml in this namespace.
          # First give that account the sidecar's permissions, which the game's container then has too:
          #   kubectl create rolebinding tickmesh-agones-sdk --namespace default --clusterrole agones-sdk --serviceaccount default:tickmesh
          # Up to 30 s for players to finish, and 15 s more to end.
          terminationGracePeriodSeconds: 45
          # Otherwise Kubernetes sets TICKMESH_PORT if a Service is called tickmesh.
          enableServiceLinks: false
          containers:
            - name: game
              image: registry.example/my-game:1
              securityContext:
                { runAsNonRoot: true, runAsUser: 1000, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
              env:
                - { name: TICKMESH_AGONES, value: "true" }
                # Not 8080, 9357 or 9358: Agones' sidecar listens on those in the same pod.
                - { name: TICKMESH_PORT, value: "7654" }
                # The site of your page, if the servers do not serve it themselves.
                - { name: TICKMESH_ORIGINS, value: "https://game.example" }
              # No CPU limit: throttling delays ticks.
              resources:
                requests: { cpu: "1", memory: 256Mi }
                limits: { memory: 1Gi }
---
# Keeps two empty servers ready, besides those that have players.
apiVersion: autoscaling.agones.dev/v1
kind: FleetAutoscaler
metadata:
  name: tickmesh
  namespace: default
spec:
  fleetName: tickmesh
  policy:
    type: Buffer
    buffer: { bufferSize: 2, minReplicas: 2, maxReplicas: 20 }
