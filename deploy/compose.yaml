# Three shards of the arena on one machine, to try a cluster. It survives the loss of one shard.
#
#   openssl rand -base64 32 > deploy/cluster.key     # the shards read it as the user 1000
#   docker compose -f deploy/compose.yaml build shard-1     # all three use this image
#   docker compose -f deploy/compose.yaml up --detach --wait
#
# Play at http://127.0.0.1:8081, 8082 or 8083. For your own game on several machines, see docs/operations/cluster.md.
#
# A new version (docs/operations/releases.md#rolling-updates): build it with a new TAG, and replace one shard after the other. To go back, run the loop with the old TAG.
#
#   export TAG=2; docker compose -f deploy/compose.yaml build shard-1
#   for n in 1 2 3; do docker compose -f deploy/compose.yaml up --detach --wait --no-deps --no-build shard-$n || break; done
name: tickmesh

x-shard: &shard
  image: tickmesh-shard:${TAG:-latest}
  build:
    context: ..
    dockerfile: deploy/Dockerfile
  restart: unless-stopped
  init: true
  # The drain (TICKMESH_DRAIN_MS: 5 s in the arena, 30 s in other games), and 15 s more to end.
  stop_grace_period: 45s
  secrets: [cluster-key]
  # Healthy means ready for players. Bash asks, because to start Node for it would delay ticks.
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - |
        exec 3<>/dev/tcp/127.0.0.1/8081
        printf 'GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3
        grep -q ' 200 OK' <&3
    interval: 10s
    timeout: 3s
    start_period: 60s
    start_interval: 1s
  # Without a limit, Docker keeps all logs.
  logging: { driver: json-file, options: { max-size: 10m, max-file: "3" } }

# Every flag of `npm run shard` is also a variable.
x-settings: &settings
  TICKMESH_JOIN: shard-1,shard-2,shard-3
  TICKMESH_FOUND: shard-1,shard-2,shard-3
  TICKMESH_KEY_FILE: /run/secrets/cluster-key

services:
  shard-1:
    <<: *shard
    environment: { <<: *settings, TICKMESH_NAME: shard-1, TICKMESH_PUBLIC_URL: "ws://127.0.0.1:8081" }
    ports: ["127.0.0.1:8081:8081"]
    volumes: ["shard-1:/var/lib/tickmesh"]
  shard-2:
    <<: *shard
    environment: { <<: *settings, TICKMESH_NAME: shard-2, TICKMESH_PUBLIC_URL: "ws://127.0.0.1:8082" }
    ports: ["127.0.0.1:8082:8081"]
    volumes: ["shard-2:/var/lib/tickmesh"]
  shard-3:
    <<: *shard
    environment: { <<: *settings, TICKMESH_NAME: shard-3, TICKMESH_PUBLIC_URL: "ws://127.0.0.1:8083" }
    ports: ["127.0.0.1:8083:8081"]
    volumes: ["shard-3:/var/lib/tickmesh"]

# Each shard's membership, and the journals of its matches. Never give a shard the volume of another.
volumes:
  shard-1:
  shard-2:
  shard-3:

secrets:
  cluster-key:
    file: ./cluster.key
