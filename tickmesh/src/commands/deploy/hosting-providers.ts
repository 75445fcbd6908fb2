/**
 * The files and remaining steps for each host. All run one server. Hosts that act on a health check get
 * `/healthz`: `/readyz` fails while the server is full, and they would then cut it off or restart it.
 */

import { addCommand } from '@tickmesh/server/internal'
import { ProjectError } from '../../project/project-error.ts'
import { MAX_SHARDS } from '../../supervisor/shard-count.ts'
import { dockerfile, pathInContext } from './dockerfile.ts'
import { type Plan, withoutVolume } from './plan.ts'
import { SLEEP_NOTE } from './previous-deployment.ts'
import { CONSOLE_TOKENS, type Row, summary } from './summary.ts'

export interface HostFiles {
  readonly files: Readonly<Record<string, string>>
  /** Empty ones are left out. */
  readonly steps: readonly string[]
  readonly table: readonly Row[]
}

/** What a server needs to end after its drain: see docs/operations/keeping-matches.md#stopping-a-server. */
const SECONDS_TO_END = 15
/** Fly's proxy adds the app's own address to `X-Forwarded-For`. These ranges have its shared IPv4 and its IPv6. */
const FLY_PROXIES = 'private,66.241.124.0/22,2a09:8280::/32'
/** Requests reach Render through Cloudflare, which lists these ranges at https://www.cloudflare.com/ips-v4. */
const RENDER_PROXIES =
  'loopback,private,173.245.48.0/20,103.21.244.0/22,103.22.200.0/22,103.31.4.0/22,141.101.64.0/18,108.162.192.0/18,190.93.240.0/20,188.114.96.0/20,197.234.240.0/22,198.41.128.0/17,162.158.0.0/15,104.16.0.0/13,104.24.0.0/14,172.64.0.0/13,131.0.72.0/22'
const REACHABLE = { PORT: '8080', TICKMESH_HOST: '0.0.0.0' }
/** All players of a process share one UDP port. Further shards take the next ports. */
const UDP_PORT = 40_000
/** The cores of Fly's largest machine. */
const FLY_MAX_CORES = 16
/** Longer than stored matches wait for their players, so that they end before the server sleeps. */
const SLEEP_AFTER_MS = 300_000
const PARK_AFTER_MS = 900_000
/** The version with which the tests check the file for Railway. */
const RAILWAY_SDK = 'railway@3.16.0'
const IN_ROOT = " in the workspace's root"

/** A text in JSON is also a valid text in YAML, TOML and TypeScript. */
const quoted = (text: string): string => JSON.stringify(text)
const only = (condition: unknown, text: string): string => (condition ? text : '')
const lines = <Item>(items: readonly Item[], line: (item: Item) => string): string =>
  items.map((item) => `\n${line(item)}`).join('')

/** Returns the server's variables, and how long the host must wait for its end. `maxSeconds` is the host's limit for that. */
function settings(plan: Plan, own: Readonly<Record<string, string>>, maxSeconds = Number.POSITIVE_INFINITY) {
  const drainMs = Math.min(plan.drainMs, (maxSeconds - SECONDS_TO_END) * 1000)
  const drain = Math.ceil(drainMs / 1000)
  // Only Fly wakes a server that has exited by itself.
  const awake = plan.project.options.ops?.sleepAfterMs ? { TICKMESH_SLEEP_AFTER_MS: '0' } : undefined
  return {
    variables: Object.entries({ ...awake, ...own, ...plan.variables, TICKMESH_DRAIN_MS: `${drainMs}` }),
    secrets: plan.secrets.filter((key) => !(key in own)),
    seconds: drain + SECONDS_TO_END,
    release: `Running matches end within ${drain} s${only(drainMs < plan.drainMs, ', because this host waits no longer')}.`,
  }
}

/** If the host puts the server to sleep, the server has no delay of its own from which to derive this one. */
function parking({ sleeps, project }: Plan): Record<string, string> {
  const isDefault = sleeps && project.options.parkAfterMs === undefined
  return isDefault ? { TICKMESH_PARK_AFTER_MS: `${PARK_AFTER_MS}` } : {}
}

/** The host's proxies, and those that the author has put in front of them. */
function proxies({ project }: Plan, ofHost: string): string {
  return [...new Set([...ofHost.split(','), ...(project.options.trustedProxies ?? [])])].join()
}

function allCores({ project, mayShard }: Plan): Record<string, string> {
  return !mayShard || 'TICKMESH_SHARDS' in project.settings.carried ? {} : { TICKMESH_SHARDS: 'fit' }
}

/** The variables for WebRTC that the author has not set, and the ports to open. */
function composeUdp({ project, hasWebRtc }: Plan): { usual: Record<string, string>; ports: string } {
  const { webrtc } = project.options
  const own = typeof webrtc === 'object' ? webrtc : undefined
  const { begin, end } = own?.portRange ?? { begin: UDP_PORT, end: UDP_PORT }
  const usual = {
    ...(own?.portRange === undefined && { TICKMESH_WEBRTC_PORT_RANGE: `${UDP_PORT}` }),
    // Otherwise UDP would follow TICKMESH_HOST, which only Caddy can reach.
    ...(own?.bindAddress === undefined && { TICKMESH_WEBRTC_BIND_ADDRESS: '0.0.0.0' }),
  }
  return { usual: hasWebRtc ? usual : {}, ports: `${begin} to ${begin === end ? begin + MAX_SHARDS - 1 : end}` }
}

/** Without UDP, each client would try in vain to connect. A TURN server needs no open port. */
function withoutUdp({ project }: Plan): Record<string, string> {
  const { webrtc } = project.options
  const mayRelay =
    (typeof webrtc === 'object' && webrtc.iceServers !== undefined) ||
    project.settings.asked.includes('TICKMESH_WEBRTC_ICE_SERVERS')
  return webrtc === undefined || mayRelay ? {} : { TICKMESH_WEBRTC: 'false' }
}

function composeDomain({ domain, sleeps }: Plan): string {
  if (sleeps)
    throw new ProjectError(
      'Your own machine costs the same while its server sleeps. Use --sleep with fly, railway or render.',
    )
  if (domain === undefined)
    throw new ProjectError(
      'Caddy needs the name of the machine, to get a certificate. Add it: --domain game.example.com',
    )
  return domain
}

export function compose(plan: Plan): HostFiles {
  const { name, secrets, project } = plan
  const domain = composeDomain(plan)
  const game = pathInContext(plan.project)
  const { usual, ports } = composeUdp(plan)
  const literal = (text: string) => text.split('$').join('$$')
  const own = {
    NODE_ENV: 'production',
    ...Object.fromEntries([
      ...Object.entries(project.settings.overEnvFiles).map(([key, value]) => [key, literal(value)] as const),
      ...Object.entries({ ...allCores(plan), ...usual }).map(([key, value]) => [key, `\${${key}:-${value}}`] as const),
    ]),
    TICKMESH_HOST: '127.0.0.1',
    TICKMESH_PORT: '8080',
    TICKMESH_TRUSTED_PROXIES: proxies(plan, 'loopback'),
  }
  const { variables, seconds, release } = settings(plan, own)
  const envFiles = project.envFiles.map((path) => `{ path: ${quoted(literal(path))}, required: false }`)
  const yaml = `services:
  game:
    build: ${game === '' ? '.' : `{ context: ${quoted(game.replaceAll(/[^/]+/g, '..'))}, dockerfile: ${quoted(`${game}Dockerfile`)} }`}
    image: ${name}:\${VERSION:-1}
    # The machine's own network, so the server sees the addresses of its players.
    network_mode: host${only(envFiles.length, `\n    env_file:${lines(envFiles, (file) => `      - ${file}`)}`)}
    # These override the .env files. An empty value turns a setting from development off.
    environment:${lines(variables, ([key, value]) => `      ${key}: ${quoted(value)}`)}
    restart: unless-stopped
    volumes: ["saves:/game/data"]
    stop_grace_period: ${seconds}s
    healthcheck:
      test:
        - CMD
        - bash
        - -c
        - |
          exec 3<>/dev/tcp/127.0.0.1/8080
          printf 'GET /readyz HTTP/1.1\\r\\nHost: localhost\\r\\nConnection: close\\r\\n\\r\\n' >&3
          grep -q ' 200 OK' <&3
      interval: 10s
      timeout: 3s
      start_period: 60s
    logging: &logging { driver: json-file, options: { max-size: 10m, max-file: "3" } }
  https:
    image: caddy:2
    network_mode: host
    environment:
      SITE: \${SITE:-${domain}}
    restart: unless-stopped
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "certificates:/data"]
    logging: *logging
volumes:
  certificates:
  saves:
`
  const caddy = `{$SITE} {
	respond /metrics 404
	reverse_proxy 127.0.0.1:8080 {
		# Requests wait while the game starts again.
		lb_try_duration 10s
	}
}
`
  return {
    files: { Dockerfile: dockerfile(project, false), 'compose.yaml': yaml, Caddyfile: caddy },
    steps: [
      `Get a Linux machine with Docker and Compose 2.24 or newer. Open its ports 80 and 443, and point ${domain} at it.`,
      `Copy ${game === '' ? 'this folder' : 'the whole workspace'} there, without node_modules and data.${only(game, ` Do the next steps in its folder ${game}`)}`,
      only(
        plan.hasWebRtc,
        `For WebRTC, open the UDP ports ${ports}. If the machine has only a private address, as on AWS, write its public one into .env there: TICKMESH_WEBRTC_PUBLIC_ADDRESS=...`,
      ),
      only(secrets.length, `Write these into the file .env there: ${secrets.join(', ')}`),
      'Run there: docker compose up --build --detach --wait',
      `Play at https://${domain}. To release a new version, copy and run again.`,
    ],
    table: summary(plan, {
      site: domain,
      setWhere: 'in .env on the machine, and run Compose again',
      udp: `on the UDP ports ${ports}`,
      release,
    }),
  }
}

export function fly(plan: Plan): HostFiles {
  const { name, domain, postgres, hasWebRtc, hasDedicatedCpu } = plan
  const game = pathInContext(plan.project)
  const paths = ` . --config ${game}fly.toml --dockerfile ${game}Dockerfile --ignorefile ${game}Dockerfile.dockerignore`
  const trusted = proxies(plan, FLY_PROXIES)
  const udp = { TICKMESH_WEBRTC_PORT_RANGE: `${UDP_PORT}`, TICKMESH_WEBRTC_BIND_ADDRESS: 'fly-global-services' }
  const own = { ...REACHABLE, TICKMESH_TRUSTED_PROXIES: trusted, ...allCores(plan), ...(hasWebRtc && udp) }
  const idleMs = plan.project.options.ops?.sleepAfterMs || SLEEP_AFTER_MS
  const sleep = plan.sleeps && { TICKMESH_SLEEP_AFTER_MS: `${idleMs}` }
  const { variables, secrets, seconds, release } = settings(plan, { ...own, ...sleep }, 300)
  const ports = Array.from({ length: FLY_MAX_CORES }, (_, shard) => UDP_PORT + shard)
  const services = `
# WebRTC takes one UDP port per process. These are enough for Fly's largest machine.
services = [${lines(ports, (port) => `  { protocol = "udp", internal_port = ${port}, ports = [{ port = ${port} }] },`)}
]
`
  const toml = `app = "${name}"
primary_region = "${plan.region ?? 'iad'}"
kill_signal = "SIGTERM"
kill_timeout = ${seconds}
${only(hasWebRtc, services)}
# If you buy an IPv4 address of your own, add it to the trusted proxies.
[env]${lines(variables, ([key, value]) => `${key} = ${quoted(value)}`)}

[http_service]
internal_port = 8080
force_https = true
# Leave this off: Fly's proxy does not see players on WebRTC. With "tickmesh deploy fly --sleep", the server stops itself.
auto_stop_machines = "off"
auto_start_machines = true
concurrency = { type = "connections", soft_limit = 20000, hard_limit = 20000 }

# A check of the service would keep players out after each start, until it has passed.
[checks.alive]
type = "http"
port = 8080
method = "GET"
path = "/healthz"
grace_period = "5s"
interval = "10s"
timeout = "5s"
${only(!postgres || plan.keepsMatches, '\n[mounts]\nsource = "saves"\ndestination = "/game/data"\ninitial_size = "1gb"\n')}
# "shared-cpu-2x" with "1gb" costs less, but Fly throttles it to an eighth of a core if it stays busy. Matches then stutter.
[[vm]]
${hasDedicatedCpu ? 'size = "performance-1x"\nmemory = "2gb"' : 'size = "shared-cpu-2x"\nmemory = "1gb"'}
`
  return {
    files: { Dockerfile: dockerfile(plan.project, false), 'fly.toml': toml },
    steps: [
      'Install flyctl, and run: fly auth login',
      'In fly.toml, set primary_region to one near your players. This lists them: fly platform regions',
      `Run: fly apps create ${name}    (if that name is taken, choose another, and write it into fly.toml)`,
      only(postgres, 'Create a PostgreSQL in that region. Its URL is DATABASE_URL.'),
      only(secrets.length, `Run, with your values: fly secrets set ${secrets.map((key) => `${key}=...`).join(' ')}`),
      `Run${only(game, IN_ROOT)}: fly deploy${only(game, paths)} --ha=false    (without this flag, Fly may start two machines, and friends would not meet)`,
      only(
        hasWebRtc,
        `For WebRTC, rent a dedicated IPv4 address, unless "fly ips list" shows one: fly ips allocate-v4\n     Then run, with that address for both IP: fly secrets set TICKMESH_WEBRTC_PUBLIC_ADDRESS=IP "TICKMESH_TRUSTED_PROXIES=${trusted},IP"`,
      ),
      only(domain, `Run: fly certs add ${domain}`),
      `Play at https://${domain ?? `${name}.fly.dev`}. To release a new version, deploy again.`,
    ],
    table: summary(plan, {
      site: domain ?? `${name}.fly.dev`,
      setWhere: 'with "fly secrets set"',
      sleep: `after ${idleMs / 1000} s without players or requests. Fly then bills only storage, and a dedicated IPv4 address.`,
      udp: 'once the app has a dedicated IPv4 address',
      cpu: hasDedicatedCpu
        ? 'One performance core. A shared CPU costs less, but Fly throttles it: see fly.toml.'
        : 'A shared CPU, which Fly throttles. For many players, write "performance-1x" and "2gb" into fly.toml.',
      release,
    }),
  }
}

export function railway(given: Plan): HostFiles {
  const plan = withoutVolume(given)
  const { name, domain, postgres } = plan
  const game = pathInContext(plan.project)
  const {
    variables,
    secrets: asked,
    seconds,
    release,
  } = settings(plan, {
    ...REACHABLE,
    TICKMESH_TRUSTED_PROXIES: '0.0.0.0/0,::/0',
    TICKMESH_TRUST_REAL_IP: 'true',
    ...withoutUdp(plan),
    ...parking(plan),
  })
  const secrets = asked.filter((key) => !postgres || key !== 'DATABASE_URL')
  const { carried, leftOut } = plan.project.settings
  const mayBeSet = new Set([
    ...secrets,
    ...Object.keys({ ...carried, ...leftOut }),
    'TICKMESH_DATABASE',
    'TICKMESH_SHARDS',
    CONSOLE_TOKENS,
    ...plan.preserved.filter((key) => !postgres || key !== 'DATABASE_URL'),
  ])
  for (const [key] of variables) mayBeSet.delete(key)
  const values = [
    ...variables.map(([key, value]) => `${key}: ${quoted(value)}`),
    ...[...mayBeSet].map((key) => `${quoted(key)}: railway.preserve()`),
    ...(postgres ? ['DATABASE_URL: saves.env.DATABASE_URL'] : []),
  ]
  const script = `import * as railway from "railway/iac"

export default railway.defineRailway(() => {
  const saves = railway.${postgres ? 'postgres("saves")' : 'volume("saves", { sizeMB: 500 })'}
  const game = railway.service("game", {
    build: { builder: "DOCKERFILE"${only(game, `, dockerfilePath: ${quoted(`${game}Dockerfile`)}`)} },
    replicas: 1,
    healthcheck: "/healthz",
    deploy: { sleepApplication: ${plan.sleeps}, overlapSeconds: 0, drainingSeconds: ${seconds} },${only(plan.sleeps, ` // ${SLEEP_NOTE}`)}${only(!postgres, '\n    volumeMounts: { "/game/data": saves },')}
    // Railway's proxies have no fixed addresses, and name the player in X-Real-IP. Add no TCP proxy: it would let players set that header.
    // List each variable of the service: "railway config apply" deletes the others.
    env: {${lines(values, (value) => `      ${value},`)}
    },
  })
  return railway.project("${name}", { resources: [game, saves] })
})
`
  return {
    files: { Dockerfile: dockerfile(plan.project, !postgres), '.railway/railway.ts': script },
    steps: [
      `Install Railway's CLI, and its SDK: ${addCommand(`-D -E ${RAILWAY_SDK}`)}`,
      `Run, one after the other: "railway login", "railway init --name ${name}", "railway config apply"`,
      only(secrets.length, `In Railway's dashboard, give the service "game" these variables: ${secrets.join(', ')}`),
      only(game, `Run${IN_ROOT}, and choose ${name}: railway link`),
      `Run${only(game, IN_ROOT)}: railway up --service game`,
      `Run: railway domain ${only(domain, `${domain} `)}--service game`,
      `Play at that address. To release a new version, run "railway up" again.`,
    ],
    table: summary(plan, {
      site: domain,
      setWhere: "in Railway's dashboard",
      lacksVolume: postgres,
      sleep: `after 10 minutes without outgoing packets. Railway then bills no CPU or memory for it.${only(postgres, '\nPostgreSQL keeps running, and traffic to it keeps the server awake.')}`,
      whyOneProcess: 'Railway bills the memory and CPU of each idle shard',
      release,
    }),
  }
}

export function render(given: Plan): HostFiles {
  const plan = withoutVolume(given)
  const { name, domain, postgres, sleeps, region = 'oregon' } = plan
  const game = pathInContext(plan.project)
  if (sleeps && !postgres)
    throw new ProjectError("Only Render's free plan sleeps, and it keeps no files. Add --postgres, or use --no-sleep.")
  const mayDelay = postgres && !sleeps
  const handsOver = postgres && plan.keepsMatches
  // Render refuses `maxShutdownDelaySeconds` for a service with a disk, and waits 30 s.
  const own = {
    ...REACHABLE,
    TICKMESH_TRUSTED_PROXIES: proxies(plan, RENDER_PROXIES),
    ...(!handsOver && allCores(plan)),
    ...(sleeps ? { TICKMESH_WEBRTC: 'false' } : withoutUdp(plan)),
    ...parking(plan),
  }
  const { variables, secrets: asked, seconds, release } = settings(plan, own, mayDelay ? 300 : 30)
  const secrets = asked.filter((key) => !postgres || key !== 'DATABASE_URL')
  const values = [
    ...variables.map(([key, value]) => `key: ${key}, value: ${quoted(value)}`),
    ...secrets.map((key) => `key: ${quoted(key)}, sync: false`),
    ...(postgres ? [`key: DATABASE_URL, fromDatabase: { name: "${name}-saves", property: connectionString }`] : []),
  ]
  const yaml = `services:
  - type: web
    name: "${name}"
    runtime: docker${only(game, `\n    dockerContext: .\n    dockerfilePath: ./${game}Dockerfile`)}
    region: ${region}
    # The free plan sleeps, and keeps no files.${only(sleeps, ` ${SLEEP_NOTE}`)}
    plan: ${sleeps ? 'free' : '0.5c-512mb'}
    numInstances: 1
    healthCheckPath: /healthz${only(domain, `\n    domains: ["${domain}"]`)}${only(mayDelay, `\n    maxShutdownDelaySeconds: ${seconds}`)}${only(!postgres, '\n    disk: { name: saves, mountPath: /game/data, sizeGB: 1 }')}
    envVars:${lines(values, (value) => `      - { ${value} }`)}
${only(postgres, `databases:\n  - { name: "${name}-saves", region: ${region}, plan: 0.1c-256mb, ipAllowList: [] }\n`)}`
  return {
    files: { Dockerfile: dockerfile(plan.project, !postgres), 'render.yaml': yaml },
    steps: [
      'In render.yaml, set each region to one near your players, such as frankfurt. You cannot change it later.',
      `Push ${game === '' ? 'this folder' : 'the whole workspace'} as a Git repository to GitHub or GitLab, with its lock file and any packed Tickmesh (.tgz).`,
      `In Render's dashboard, choose New, Blueprint, and that repository.${only(game, ` Set the Blueprint Path to ${game}render.yaml.`)}${only(secrets.length, ` It asks for: ${secrets.join(', ')}`)}`,
      `Play at the address that it shows. Each push releases a new version.`,
    ],
    table: summary(plan, {
      site: domain,
      setWhere: "in Render's dashboard",
      lacksVolume: postgres,
      sleep:
        'after 15 minutes without requests or messages, on the free plan.\nThat has a tenth of a core, takes about a minute to wake, and needs --postgres, which you still pay for.',
      whyNoRelay: only(sleeps, 'Render does not see players on WebRTC, and would stop their server'),
      cpu: `${sleeps ? 'A tenth of' : 'Half'} a core. If "tickmesh bench" shows that you need more, change the plan in render.yaml.`,
      release,
    }),
  }
}
