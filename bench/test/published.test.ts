/** Tests how `npm run bench -- figures` turns raw results into the docs. All numbers here are made up. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { pathToFileURL } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { starters } from '../../tickmesh/src/cli/starters.ts'
import { PART_NAMES, type PartName, STARTERS } from '../src/published/parts.ts'
import { type Results, readResults, saveResults } from '../src/published/results.ts'
import { checkMarkers, renderBlocks, writeDocs } from '../src/published/write-docs.ts'

type Outputs = Partial<Record<PartName, (object | string)[]>>

const SERVERS = 'docs/benchmarks/servers.md'
const CHART = 'docs/pictures/peers.svg'

/** Parts without an output have crashed. */
function resultsOf(outputs: Outputs, parts = PART_NAMES): Results {
  const about = { command: '', machine: '2 cores of an abacus, Node 1', date: '2000-01-01', seconds: 1 }
  return Object.fromEntries(parts.map((part) => [part, { ...about, outputs: outputs[part] ?? ['crashed'] }]))
}

const block = (name: string, outputs: Outputs) =>
  renderBlocks(resultsOf(outputs)).blocks.find((one) => one.name === name)?.text

function copyOfDocs() {
  const root = pathToFileURL(`${mkdtempSync(`${tmpdir()}/tickmesh-figures-`)}/`)
  onTestFinished(() => rmSync(root, { recursive: true }))
  for (const path of ['README.md', 'docs/benchmarks', 'docs/operations/sizing.md', CHART])
    cpSync(new URL(`../../${path}`, import.meta.url), new URL(path, root), { recursive: true })
  return { root, read: (path: string) => readFileSync(new URL(path, root), 'utf8') }
}

function server(id: string, ...rounds: (readonly [value: number, problem?: string])[]) {
  const measurements = rounds.map(([value, problem]) => ({
    serverMicros: value,
    bytesDown: value,
    rssMb: null,
    problem,
  }))
  return {
    id,
    title: { 'tickmesh-ws': 'Tickmesh on ws', colyseus: 'Colyseus' }[id] ?? id,
    measurements,
    rounds: rounds.length,
    problems: rounds.flatMap(([, problem]) => problem ?? []),
  }
}

const servers = [
  server('tickmesh-ws', [900], [1, 'ticks missing\n  at a stack'], [1100]),
  server('colyseus', [3000], [2000], [1900]),
  server('nengi', [5, 'dashes late']),
]
const peers = [{ players: 128, measureMs: 5000, cores: 'apart', servers }]

it('the page, the README and the chart show the same valid rounds, their machine, and what is left out', () => {
  const { root, read } = copyOfDocs()
  writeDocs(root, resultsOf({ peers }))
  expect(read(SERVERS)).toContain('| Tickmesh on ws | 1,000 (900–1,100) | 0.44 (0.30–0.58) | no figure |')
  expect(read(SERVERS)).toContain('| nengi | no figure | no figure |')
  expect(read('README.md')).toMatch(/1,000 B\/s†.*Colyseus: 2,000 B\/s†.*† Some runs were invalid/s)
  expect(read(CHART)).toMatch(/Tickmesh on ws\*<.*width="45".*>1,000<.*width="90".*>2,000</s)
  expect(read(SERVERS)).toContain('1 of 3 rounds of Tickmesh on ws (ticks missing).')
  for (const file of [SERVERS, 'README.md', CHART]) expect(read(file)).toContain('an abacus')
})

it('a crashed part is named in each of its tables, and listed for repeating', () => {
  const { blocks, invalid } = renderBlocks(resultsOf({}))
  expect(invalid).toEqual(PART_NAMES)
  for (const { text } of blocks) {
    expect(text).toContain('the bench failed')
    expect(text).not.toMatch(/NaN|undefined|Infinity/)
  }
})

it('the saved result of one part rewrites only its own block and headline, however often', () => {
  const { root, read } = copyOfDocs()
  const rest = () =>
    read('README.md').replace(/^(\| \[Download|\[The benchmarks).*/gm, '') +
    read(SERVERS).replace(/<!-- figures peers -->.*?<!--/s, '')
  const before = rest()
  const file = new URL('new/figures.json', root)
  saveResults(file, resultsOf({ peers }, ['peers']))
  writeDocs(root, readResults(file))
  writeDocs(root, readResults(file))
  expect(read(SERVERS).match(/abacus/g)).toHaveLength(1)
  expect(read('README.md')).toContain('**1,000 B/s')
  expect(rest()).toBe(before)
})

it('the README quotes the pages, as `npm run bench -- figures --write-only` writes it', () => {
  const { root, read } = copyOfDocs()
  const before = read('README.md')
  writeDocs(root, {})
  expect(before).toBe(read('README.md'))
  writeFileSync(new URL(SERVERS, root), read(SERVERS).replace('| minimal |', '| tiny |'))
  expect(() => writeDocs(root, {})).toThrow('"minimal", which servers.md lacks')
})

it('a server that the bench could not fill has a lower bound, and an overloaded comparison has no figure', () => {
  const run = {
    refusals: [],
    ...{ players: 800, rampEnd: 'ticks late', memory: { loadedMb: 130 } },
    ...{ handWrittenPlayers: 1600, handWrittenRampEnd: 'load process full', handWrittenMemory: { loadedMb: 70 } },
  }
  const { root, read } = copyOfDocs()
  writeDocs(root, resultsOf({ 'load-ws': [run] }, ['load-ws']))
  expect(read('README.md')).toMatch(/\*\*800\*\* \| hand-written: at least 1,600,.*\| 130 MB against 70/)
  writeDocs(root, resultsOf({ 'load-ws': [{ ...run, problem: 'busy' }] }, ['load-ws']))
  expect(read(SERVERS)).toMatch(/Tickmesh on ws \| no figure.*the run \(busy\)/s)
  expect(read('README.md')).toContain('**no figure†** | hand-written: no figure†')
})

it('what uWebSockets.js costs is taken within each valid round', () => {
  const turn = (microsPerClientTick: number, clientsBusyShare = 0) => ({ microsPerClientTick, clientsBusyShare })
  const about = { title: 'a', rounds: 3, problems: [], warmUp: { seconds: 90, end: 'limit' } }
  const servers = [
    { ...about, id: 'tickmesh-ws', measurements: [turn(40), turn(80), turn(90)] },
    { ...about, id: 'tickmesh-uws', measurements: [turn(36), turn(64), turn(1, 1)], problems: ['full'] },
  ]
  expect(block('libraries', { libraries: [{ players: 400, cores: 'apart', servers }] })).toMatch(
    /a \| 50.0 \(36.0–64.0\) \| no figure \| 0.85 \(0.80–0.90\) .*still working for: a.*different cores.*1 of 3 rounds of a \(full\)/s,
  )
})

it("the proxy's cost leaves out invalid rounds", () => {
  const rounds = [
    { proxyMicros: 2000, proxyMb: 60 },
    { proxyMicros: 1, problem: 'busy' },
  ]
  expect(block('proxy', { proxy: [{ caddyVersion: '2', players: 16, seconds: 1, rounds }] })).toMatch(
    /Caddy 2 \| 2,000 \| 20 \| 60 .*1 of 2 rounds \(busy\)/s,
  )
})

it('a full restart counts only if all rooms came back', () => {
  const deploy = { rooms: 9, ownRoomMs: 10, resumeMs: 20 }
  const resume = [{ resume: { rooms: 9, deploy, crash: { ...deploy, rooms: 8 } } }]
  const handover = [{ handover: { rooms: 5, roomsMoved: 5, newcomerMs: 30, allRoomsMs: 40 } }]
  expect(block('full-restart', { resume, handover })).toMatch(
    /deploy \| 9 \| 10 \| 20 .*crash \| no figure.*PostgreSQL \| 5 \| 30 \| 40 .*only 8 of 9/s,
  )
})

it.each([
  ['<!-- figures peers -->', ''],
  ['<!-- figures peers -->', '$&<!-- /figures -->$&'],
  ['<!-- /figures -->', ''],
])('a page whose %s has become "%s" is refused', (marker, edit) => {
  const { root, read } = copyOfDocs()
  writeFileSync(new URL(SERVERS, root), read(SERVERS).replace(marker, edit))
  expect(() => checkMarkers(root)).toThrow(`${SERVERS} must have <!-- figures peers -->`)
})

it('an overloaded starter has no figure, and one that did not fill a core shows the load that it held', () => {
  const usual = { setup: 'deployed', load: 'usual', players: 24, cpuShare: 0.2, cpuShares: [0.1, 0.1, 0.4] }
  const high = { ...usual, load: 'near a full core', players: 80, problem: 'the core is not full' }
  const outputs = {
    strike: [{ strike: { cpu: [usual, high] } }],
    quest: [{ quest: { cpu: [{ ...usual, problem: 'overload' }] } }],
  }
  expect(block('starters', outputs)).toContain('| 24 | 20 (10–40) | no figure | 120 |')
  expect(block('starters', outputs)).toContain('| `quest` | no figure | no figure | no figure |')
  expect(block('starters', outputs)).toMatch(/`strike` \| 80 \| 20 .*`quest`, deployed \(overload\).*not full/s)
})

it('pauses count only if all players came back, and lost inputs are published', () => {
  const run = { withoutWord: { gapMsP50: 700, gapMsMax: 900 }, problems: [], presses: 8, messages: 2, inputsLost: 3 }
  const text = block('failover', { failover: [run], vanish: [{ ...run, clientsWithoutFrames: 4 }] })
  expect(text).toMatch(
    /supervisor \| 700 \| 900 .*vanishes \| no figure.*sent 10 inputs, and the servers lost 3 .*not resume: 4/s,
  )
  const faults = { kill: { medianMs: 700 }, wrong: { seatsLost: 1 } }
  expect(block('shard-kills', { 'shard-kills': [{ football: { faults } }] })).toMatch(
    /killed \| no figure.*seats lost: 1/s,
  )
})

it('a disturbed round of the large room is left out', () => {
  const good = { cpu: 0.3, bytesPerClientPerSecond: 1000, disturbed: null }
  const rounds = [
    { ...good, withoutInterest: { failed: 'no start' } },
    { ...good, cpu: 0.1, disturbed: 'busy', withoutInterest: good },
  ]
  expect(block('large-room', { 'large-room': rounds })).toMatch(
    /with `interest` \| 30 \| 1.0 .*\(busy\).*\(no start\)/s,
  )
})

it('if the timers of one duel were late, no framework has a figure on that network', () => {
  const row = (network: string, timersLateP99Ms: number) => ({
    network,
    rounds: [{ hitsPct: 99, latencyMs: 120, timersLateP99Ms }],
  })
  const rows = [row('clean', 1), row('lte', 1), row('lte', 9)]
  expect(block('duel', { duel: [{ rows, loads: [1], seconds: 5, colyseusVersion: '1' }] })).toMatch(
    /`clean` \| 99.0 % at 120 ms.*`lte` \| no figure \| no figure.*invalid: `lte`/s,
  )
})

it('every starter is measured', () => {
  // Nothing moves in `werewolf`, so the part `cards` measures it.
  expect(new Set([...STARTERS, 'werewolf'])).toEqual(new Set(starters().map(({ name }) => name)))
})
