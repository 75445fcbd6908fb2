/** The tests that `npm run prove` may skip, and why. Any other skip fails the run. */
import { spawnSync } from 'node:child_process'
import { locateServer, type ServerProgram } from '../install/servers.mjs'

/** The pattern is tried on a test's path and name. */
type AllowedSkip = readonly [tests: RegExp, reason: string, appliesHere?: boolean]

const without = (program: ServerProgram, tests: RegExp): AllowedSkip => [
  tests,
  `There is no ${program}.`,
  locateServer(program) === undefined,
]

const SKIPS: readonly AllowedSkip[] = [
  [
    /\/http\.sockets.* closes (the connection after each|a connection that sends more)/,
    'Only uWebSockets.js has this limit.',
  ],
  [/\/console\.browser.* strike, .* character:/, 'The starter strike has no characters.'],
  [
    /\/postgres-store\..* (an operator who has gone|a character keeps a save of each)/,
    "A test cannot move PostgreSQL's clock.",
  ],
  [/\/kubernetes\.sockets.* IPv6 address/, 'This machine has no IPv6.'],
  [/\/processes\.sockets.*no network namespaces/, 'There are no network namespaces, nft or setpriv.'],
  [/\/machines\.sockets.* network namespaces/, 'There are no network namespaces with bridges.'],
  [/\/bad-rooms\.sockets.* first process of a container/, 'There are no PID namespaces.'],
  [/\/links\.sockets.* network namespaces|\/lossy-path\./, 'There are no network namespaces, nft or socat.'],
  [/\/deploying\..* a volume of root|\/deployed-.* (render|railway) /, 'This needs root.', process.getuid?.() !== 0],
  [/\/(image\.browser|run-checks\.sockets|listeners\.sockets)\./, 'This needs Linux.', process.platform !== 'linux'],
  without('postgres', /postgres|bench\/test\/saves\.|\/two-shards\./i),
  without('pgbouncer', /PgBouncer/),
  without('etcd', /etcd|\/two-shards\.|\/real-https-stores\.|\/manifests\./),
  without('consul', /\/real-https-stores\..* Consul/),
  without('kube-apiserver', /\/real-https-stores\..* Kubernetes|\/manifests\./),
  without('actionlint', /actionlint/),
  without('serf', /\/serf\./),
  without('promtool', /promtool/),
  without('turnserver', /coturn/),
  without('nginx', /test\/proxies\//),
  without('haproxy', /test\/proxies\//),
  without('caddy', /test\/proxies\/|bench\/test\/peers\.|\/deploy(ing\.|ed-)/),
  [/\/last-release[.-]|\/rehearsal\..* last release/, 'This clone has no history.', !hasHistory()],
]

/** The reasons that a test may give itself, with `context.skip(reason)`. */
const NOTES = [
  /^uWebSockets\.js has no native code/,
  /^This machine has no IPv6/,
  /^This needs Compose/,
  /\b(Firefox|WebKit|Xvfb|Wine|NO_WINE|Windows)/i,
]

function hasHistory(): boolean {
  return spawnSync('git', ['rev-parse', '--is-shallow-repository'], { encoding: 'utf8' }).stdout?.trim() === 'false'
}

export function reasonOfSkip(test: string, note = ''): string | undefined {
  if (NOTES.some((pattern) => pattern.test(note))) return note
  return SKIPS.find(([tests, , appliesHere = true]) => appliesHere && tests.test(test))?.[1]
}
