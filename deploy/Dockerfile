# A shard that runs the arena. Build it in the repository's root: docker build -f deploy/Dockerfile -t tickmesh-shard .
# For a game of your own, take the one of docs/guide/deploying.md.
FROM node:26-trixie-slim AS build
WORKDIR /build
COPY . .
RUN npm ci
# Writes the package `tickmesh` into lib, and the arena with its page into examples/arena/dist.
RUN node --conditions=source examples/arena/src/build.ts
# Only authors need the starters, the types, and the client for `tickmesh dev`.
RUN rm -r lib/starters lib/bundle/client && find lib -name '*.d.ts' -delete

# The packages that `tickmesh` needs to run, in the versions of the lock file.
FROM node:26-trixie-slim AS packages
WORKDIR /packages
COPY .npmrc package.json package-lock.json ./
RUN npm ci --omit=dev --workspaces=false --ignore-scripts

FROM node:26-trixie-slim
WORKDIR /opt/tickmesh
COPY --from=packages /packages ./
COPY --from=build /build/lib lib
COPY --from=build /build/examples/arena/dist examples/arena/dist
# The newest membership and votes, and the journals of running matches. Give each shard a volume of its own.
RUN install -d -o node -g node /var/lib/tickmesh
VOLUME /var/lib/tickmesh
# Little memory for new objects (docs/operations/sizing.md). On a machine with much memory and many players, set 16.
ENV NODE_ENV=production NODE_OPTIONS=--max-semi-space-size=4
# Otherwise the C library keeps free memory for each thread.
ENV MALLOC_ARENA_MAX=2
# Otherwise new rooms get the memory of closed ones, and their unused rows become resident (docs/operations/sizing.md).
ENV MALLOC_MMAP_THRESHOLD_=32768
# All flags of `npm run shard` also work as variables.
ENV TICKMESH_PORT=8081 TICKMESH_HOST=0.0.0.0 TICKMESH_CLUSTER_PORT=7946 TICKMESH_DATA_DIR=/var/lib/tickmesh
# 8081: players. 7946: other shards.
EXPOSE 8081/tcp 7946/tcp 7946/udp
USER node
# Starts node itself, without npm or a shell, so that SIGTERM reaches it.
ENTRYPOINT ["node", "--min-semi-space-size=4", "examples/arena/dist/shard.js"]
