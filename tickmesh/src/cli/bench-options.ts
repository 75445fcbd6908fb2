/** The options of `tickmesh bench`. All are checked before it starts, because a run takes a minute. */
import { accessSync, constants, readFileSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { utf8Text } from '@tickmesh/server/internal'
import { NetError } from '@tickmesh/shared'
import { isSlowDevice, NETWORK_PROFILES } from '@tickmesh/shared/internal'
import type { PlayChoices } from '../commands/bench/bench-player.ts'
import type { LoadPlan } from '../commands/bench/load/run-load.ts'
import { readArguments, readCount, readRoomOptions } from '../commands/command-line.ts'
import { ProjectError } from '../project/project-error.ts'
import { readNetworkNames } from '../traces/load-trace.ts'
import { type Condition, conditionOf, gridOf, USUAL_GRID, withProfiles } from '../traces/network-conditions.ts'

export const BENCH_HELP = `  tickmesh bench [options]

  Simulates the game on bad networks in virtual time. Reports netcode quality and cost, and suggests improvements.
    --seconds 20                  time measured per network; by default, as long as fits a one-minute run
    --only "websocket 150 20 2"   comma-separated networks, each as: transport, RTT, jitter, loss in percent
    --grid full                   tests 96 networks instead of 12
    --network lte,trace.txt       trace files, or profiles: all, ${NETWORK_PROFILES.join(', ')}
    --device slow                 each display frame blocks the client for 30 ms

  With --players or --url, load-tests a server over real sockets, adding players in steps.
    --players 2000                maximum players; 100 by default with --url. Without --url, starts the built server
                                  as "tickmesh deploy" sets it up
    --no-webrtc                   players stay on WebSockets, as on a host without UDP
    --no-keep-matches             the built server writes no journals
    --url wss://game.example      a running server that you own. It saves these players, and calls its effects
    --metrics-token-file FILE     lets the bench read the CPU time of that server
    --seconds 5                   time measured per step
    --max-seconds 180             time limit for the whole load test
    --room-size 1                 one player per room; the server's bots fill the other seats

  For both:
    --room-size 8                 players per room; by default the bots' \`fill\`, or 8
    --room-options '{"map":"a"}'  sets room.options; not with --url
    --random                      uses random inputs even if the game has bots
    --no-messages                 players send no random messages
    --auth TEXT                   the credentials that players pass to \`authenticate\`
    --seed 1                      the same seed reproduces the same match in virtual time
    --config FILE                 the Vite config; by default, that of the script "build"
    --html FILE                   writes a report with plots
    --json                        prints only the result, as JSON
    --out FILE                    writes that JSON into a file
    --compare FILE                compares the result with an earlier one in this file
`

export interface BenchOptions {
  readonly choices: Omit<PlayChoices, 'file' | 'seed'>
  readonly seed: number | undefined
  readonly seconds: number | undefined
  /** Undefined: the usual grid. */
  readonly conditions: readonly Condition[] | undefined
  readonly device: 'slow' | undefined
  /** Undefined: the bench plays in virtual time. */
  readonly load: Omit<LoadPlan, 'choices'> | undefined
  readonly json: boolean
  readonly html: string | undefined
  readonly out: string | undefined
  readonly compare: string | undefined
}

type Texts = Readonly<Record<string, string | undefined>>

const FLAGS = ['json', 'random', 'no-messages', 'no-webrtc', 'no-keep-matches']
const OF_GRID = ['only', 'grid', 'network', 'device']
const OF_LOAD = ['players', 'url', 'max-seconds', 'metrics-token-file']
const OF_BOTH = ['seconds', 'room-size', 'room-options', 'auth', 'seed', 'html', 'out', 'compare']
const MAX_PLAYERS = 20_000
const MAX_SECONDS = 3_600
const MAX_SECONDS_PER_NETWORK = 300

export function readBenchOptions(args: readonly string[]): BenchOptions {
  const { values } = readArguments(
    args,
    Object.fromEntries([
      ...FLAGS.map((name) => [name, { type: 'boolean' }]),
      ...[...OF_GRID, ...OF_LOAD, ...OF_BOTH].map((name) => [name, { type: 'string' }]),
    ]),
    0,
    'npx tickmesh bench --help',
  )
  const texts = values as Texts
  const count = (name: string, max: number) =>
    texts[name] === undefined ? undefined : readCount(texts[name], `--${name}`, 0, max)
  const [roomOptions, ...more] = readRoomOptions(texts['room-options'])
  if (more.length > 0)
    throw new ProjectError('--room-options is a list, but the bench plays with one object. Pass one.')
  const isLoad = texts.players !== undefined || texts.url !== undefined
  refuseMixed(texts, isLoad)
  const seconds = count('seconds', MAX_SECONDS_PER_NETWORK)
  if (!isLoad && seconds !== undefined && seconds < 2)
    throw new ProjectError('--seconds is 1, which is too short to follow an input. Pass 2 or more.')
  return {
    choices: {
      roomSize: count('room-size', 1_000),
      isRandom: values.random === true,
      sendsMessages: values['no-messages'] !== true,
      roomOptions,
      auth: texts.auth,
    },
    seed: count('seed', 1_000_000),
    seconds,
    conditions:
      texts.network === undefined
        ? conditionsOf(texts)
        : withProfiles(readNetworkNames(texts.network), conditionsOf(texts)),
    device: isSlowDevice(texts.device) ? texts.device : undefined,
    load: isLoad ? loadOf(texts, seconds) : undefined,
    json: values.json === true,
    html: writable(texts.html, '--html'),
    out: writable(texts.out, '--out'),
    compare: texts.compare,
  }
}

function refuseMixed(texts: Texts, isLoad: boolean): void {
  const refuse = (names: readonly string[], problem: string): void => {
    const name = names.find((one) => texts[one] !== undefined)
    if (name !== undefined) throw new ProjectError(`--${name} ${problem}`)
  }
  if (isLoad) refuse(OF_GRID, 'chooses simulated networks, but --players and --url use real sockets. Leave it out.')
  else refuse(['max-seconds'], 'bounds a load test. Add --players, or leave it out.')
  if (!isLoad) refuse(['no-webrtc', 'no-keep-matches'], 'is for a load test. Add --players, or leave it out.')
  if (texts.url === undefined) refuse(['metrics-token-file'], 'is for a server that runs already. Add --url.')
  else
    refuse(
      ['room-options', 'no-keep-matches'],
      'cannot reach a server that runs already. Leave it out, or leave out --url.',
    )
  if (texts.only !== undefined) refuse(['grid'], 'and --only both choose the networks. Pass one of them.')
}

function conditionsOf({ only, grid }: Texts): readonly Condition[] | undefined {
  if (grid === 'usual') return USUAL_GRID
  if (grid === 'full') return gridOf(grid)
  if (grid !== undefined) throw new ProjectError(`--grid is "${grid}", but must be usual or full.`)
  if (only === undefined) return undefined
  const networks = only.split(',').map(readNetwork)
  return [...new Map(networks.map((network) => [JSON.stringify(network), network])).values()]
}

function readNetwork(text: string): Condition {
  const words = text.trim().toLowerCase().replace('websocket', 'ordered').replace('webrtc', 'datagram')
  const network = /^(ordered|datagram)(\s+\d+(\.\d+)?){3}$/.test(words) ? conditionOf(words) : undefined
  if (network && network.rttMs <= 1_000 && network.jitterMs <= 500 && network.lossPct <= 30) return network
  throw new ProjectError(
    `--only has "${text.trim()}", but a network is websocket or webrtc, a round trip of up to 1000 ms, jitter of up to 500 ms, and loss of up to 30 percent: "websocket 150 20 2". For a profile or a trace file, use --network.`,
  )
}

function loadOf(texts: Texts, secondsPerStep = 5): Omit<LoadPlan, 'choices'> {
  const maxSeconds = readCount(texts['max-seconds'], '--max-seconds', 180, MAX_SECONDS)
  const min = secondsPerStep + 5
  if (maxSeconds < min)
    throw new ProjectError(`--max-seconds is ${maxSeconds}, but one step needs ${min}. Raise it, or lower --seconds.`)
  return {
    maxPlayers: readCount(texts.players, '--players', 100, MAX_PLAYERS),
    maxSeconds,
    secondsPerStep,
    url: texts.url === undefined ? undefined : readUrl(texts.url),
    allowed: { hasWebRtc: !texts['no-webrtc'], keepsMatches: !texts['no-keep-matches'] },
    metricsToken: readToken(texts['metrics-token-file']),
  }
}

/** Takes the address of the page, too. */
function readUrl(text: string): string {
  const whole = text.includes('://') ? text : `ws://${text}`
  const url = URL.canParse(whole) ? new URL(whole) : undefined
  if (url === undefined || !/^(ws|http)s?:$/.test(url.protocol) || !/^(\w+:\/\/|.+:\d+(\/|$))/.test(text))
    throw new ProjectError(`--url is "${text}", but must be like wss://game.example.com or localhost:8080.`)
  return `${url.origin.replace(/^http/, 'ws')}${url.pathname === '/' ? '/tickmesh' : url.pathname}${url.search}`
}

function readToken(file: string | undefined): string | undefined {
  try {
    return file === undefined ? undefined : utf8Text(readFileSync(file), file).trim()
  } catch (error) {
    if (error instanceof NetError) throw error
    throw new ProjectError(`--metrics-token-file is "${file}", which cannot be read. Name the file with the token.`)
  }
}

function writable(file: string | undefined, option: string): string | undefined {
  if (file === undefined) return undefined
  try {
    const found = statSync(resolve(file), { throwIfNoEntry: false })
    accessSync(found === undefined ? dirname(resolve(file)) : file, constants.W_OK)
    if (found?.isDirectory() !== true) return file
  } catch {
    // The error below says what to do.
  }
  throw new ProjectError(`${option} is "${file}", which cannot be written. Name a file in a folder that exists.`)
}
