/**
 * `npm run bench -- deployed-soak` runs a built starter as `tickmesh deploy compose` sets it up, with a lobby and WebRTC,
 * under an imitated memory limit. Linux only. All visitors come at once, and each wants a room of its own. Two more
 * drop in by quick match. At the end all leave, and the server must take new rooms again.
 *   --minutes 3   --memory 512 (MB)   --visitors 120   --stay 120 (seconds)   --starter quest   --shards 2
 *   --bots 0                 replaces the `fill` of the starter's bots
 *   --room-data 0            MB that the rules keep for each room. Fewer rooms then fill the memory, with less CPU time
 *   --flags="--spectators"   more flags for the server
 *   --node PATH              by default this Node
 *   --out FOLDER             gets server.log and samples.jsonl as the run goes, and then result.json
 * The exit code is 1 after a kill, a crash or a lost match, or if the emptied server refuses a room.
 */
import { setMaxListeners } from 'node:events'
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { freePort, freePortsInARow } from '../../../../scripts/rigs/free-ports.ts'
import { IMAGE_NODE_FLAGS } from '../../../../tickmesh/src/commands/deploy/dockerfile.ts'
import { MAX_SHARDS } from '../../../../tickmesh/src/supervisor/shard-count.ts'
import { run as runCommand } from '../../../../tickmesh/test/package/commands.ts'
import { PackedPackage } from '../../../../tickmesh/test/package/packed-package.ts'
import { StarterGame } from '../../cores/starter-game.ts'
import { type Options, option, readOptions, SEED } from '../../options.ts'
import { finish, heading, progress } from '../../report.ts'
import { ImitatedContainer } from './imitated-container.ts'
import { hasPassed, MB, type Sample, SoakMeter, show, summaryOf } from './soak-figures.ts'
import { countIn, Visitors } from './visitors.ts'

const OPTIONS = {
  minutes: option.number(3, 0.1, 24 * 60),
  memory: option.number(512, 128, 65_536),
  visitors: option.number(120, 1, 2_000),
  stay: option.number(120, 5, 3_600),
  starter: option.choice(['quest', 'strike']),
  shards: option.number(undefined, 1, MAX_SHARDS),
  bots: option.number(undefined, 0, 100),
  roomData: option.number(0, 0, 1_024),
  flags: option.text,
  node: option.text,
  out: (text = 'test-output/deployed-soak') => text,
  seed: SEED,
}

type Plan = Options<typeof OPTIONS>

const SAMPLE_MS = 10_000
const START_MS = 120_000
const EMPTYING_MS = 60_000
const DROP_INS = { count: 2, stayMs: 15_000 }
const LAST_ROOMS = 3
/** All visitors have one address. */
const LIMITS = ['connections-per-address', 'handshakes-per-second', 'rooms-per-minute']

export async function run(args: readonly string[]): Promise<void> {
  const plan = readOptions(args, OPTIONS)
  if (process.platform !== 'linux') throw new Error('This bench reads /proc, so it needs Linux.')
  heading(`Soak as deployed: ${plan.starter} in ${plan.memory} MB, ${plan.visitors} visitors, ${plan.minutes} min`)
  mkdirSync(plan.out, { recursive: true })
  for (const name of ['server.log', 'samples.jsonl', 'result.json']) writeFileSync(join(plan.out, name), '')
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))
  progress('packing Tickmesh, and building the starter')
  const packed = await PackedPackage.install('tickmesh-soak-')
  try {
    const starter = await StarterGame.create(packed, plan.starter)
    // `quest` comes without WebRTC.
    await runCommand(starter.folder, ['npm', 'install', '--prefer-offline', 'node-datachannel@^0.33.4'])
    await editStarter(starter, plan)
    const result = { kind: 'deployed-soak', plan, ...(await soak(starter, plan)) }
    writeFileSync(join(plan.out, 'result.json'), JSON.stringify(result, undefined, 2))
    show(result)
    if (!hasPassed(result)) process.exitCode = 1
    finish(args, result)
  } finally {
    await packed.remove()
  }
}

/** Wraps the rules, so that each room has data from its first hook until it is collected. */
const withRoomData = (bytes: number) => `
const data = new WeakMap()
const withData = (hook) => (room) => {
  data.set(room, new Uint8Array(${bytes}).fill(1))
  return hook?.(room)
}
export const rules = defineRules(game, { ...own, onCreate: withData(own.onCreate), onRestore: withData(own.onRestore) })
`

async function editStarter({ folder }: StarterGame, { bots, roomData }: Plan): Promise<void> {
  const edit = (name: string, from: RegExp, to: string, more = ''): void => {
    const text = readFileSync(join(folder, name), 'utf8')
    if (!from.test(text)) throw new Error(`The starter's ${name} no longer has ${from}. Adapt this bench to it.`)
    writeFileSync(join(folder, name), text.replace(from, to) + more)
  }
  if (bots !== undefined) edit('src/bots.ts', /fill: \d+/, `fill: ${bots}`)
  if (roomData > 0)
    edit('src/server.ts', /export const rules = defineRules\(game, /, 'const own = (', withRoomData(roomData * MB))
  await runCommand(folder, [process.execPath, 'node_modules/.bin/tickmesh', 'build'])
}

/** `events` counts the warnings and errors of the log. */
async function startServer(starter: StarterGame, plan: Plan, port: number, events: Record<string, number>) {
  const flags = [
    ...['--host', '127.0.0.1', '--port', String(port), '--lobby', '--webrtc', '--webrtc-bind-address', '127.0.0.1'],
    ...['--webrtc-port-range', String(await freePortsInARow(MAX_SHARDS))],
    ...LIMITS.flatMap((name) => [`--${name}`, '10000']),
    ...(plan.shards === undefined ? [] : ['--shards', String(plan.shards)]),
    ...(plan.flags?.split(' ') ?? []),
  ]
  let hasStarted = false
  const container = new ImitatedContainer({
    folder: starter.folder,
    command: [plan.node ?? process.execPath, ...IMAGE_NODE_FLAGS, 'node_modules/.bin/tickmesh', 'start', ...flags],
    variables: { ...(await starter.deployedVariables()), TICKMESH_TRUST_LOOPBACK: 'true' },
    limitBytes: plan.memory * MB,
    onLine(line) {
      appendFileSync(join(plan.out, 'server.log'), `${line}\n`)
      hasStarted ||= line.includes('The game is at')
      const [, event] = /"level":"(?:warn|error)".*"event":"([^"]+)"/.exec(line) ?? []
      if (event !== undefined) countIn(events, event)
    },
  })
  for (const endMs = performance.now() + START_MS; !hasStarted; await wait(100)) {
    if (performance.now() < endMs && container.exits + container.kills === 0) continue
    await container.stop()
    throw new Error(`The server has not started. See ${join(plan.out, 'server.log')}.`)
  }
  return container
}

async function soak(starter: StarterGame, plan: Plan) {
  const events: Record<string, number> = {}
  const port = await freePort()
  const container = await startServer(starter, plan, port, events)
  const visitors = new Visitors(starter, `ws://127.0.0.1:${port}/tickmesh`, plan.seed)
  const meter = new SoakMeter(container, visitors, `http://127.0.0.1:${port}/metrics`)
  const nextSample = async (): Promise<Sample> => {
    await wait(SAMPLE_MS)
    const sample = await meter.sample()
    appendFileSync(join(plan.out, 'samples.jsonl'), `${JSON.stringify(sample)}\n`)
    progress(Object.entries(sample).flat().join(' '))
    return sample
  }
  const end = new AbortController()
  setMaxListeners(0, end.signal)
  try {
    const people = Array.from({ length: plan.visitors + DROP_INS.count }, (_, index) =>
      index < plan.visitors
        ? visitors.keepComing(index % 2 === 0 ? 'by id' : 'create', plan.stay * 1_000, end.signal)
        : visitors.keepComing('quick match', DROP_INS.stayMs, end.signal),
    )
    const samples: Sample[] = []
    while ((samples.at(-1)?.seconds ?? 0) < 60 * plan.minutes) samples.push(await nextSample())
    end.abort()
    await Promise.all(people)
    let emptied = await nextSample()
    for (let ms = 0; ms < EMPTYING_MS && emptied.rooms !== 0; ms += SAMPLE_MS) emptied = await nextSample()
    const last = await Promise.all(Array.from({ length: LAST_ROOMS }, () => visitors.visit('by id', () => wait(2_000))))
    return { ...summaryOf(samples, container, visitors), events, emptied, admitsAgain: last.every(Boolean) }
  } finally {
    end.abort()
    await container.stop()
  }
}
