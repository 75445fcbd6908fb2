/**
 * `npm run bench -- codec [--json] [--seconds 30]` measures how many bytes the snapshots of 100 players and their
 * inputs take, and compares this with msgpack and hand-written Float32 deltas.
 */
import { option, readOptions } from '../options.ts'
import { finish, heading, judged, progress, table } from '../report.ts'
import { makeArena, PLAYERS, SNAPSHOT_RATE, TICK_RATE, type Variant } from './arena-game.ts'
import { type Measured, measure, TRAINING_SEED } from './measure.ts'
import { measurePeers } from './peers.ts'
import { PriorTraining } from './prior-training.ts'
import { measureUplink } from './uplink.ts'

/** Targets: the most bytes of snapshots that one client may receive per second. */
const GOALS = { motion: 2000, linear: 7000, motionOldBaseline: 3100 }
const OLD_SNAPSHOTS = 3

/**
 * `firstMatch` and `nextMatch` are what every game gets: on a server that has just started, and after one match with
 * other play. `untrained` has no prior at all, and `trained` one from `npm run bench -- train`.
 */
type ByPrior = Readonly<Record<'firstMatch' | 'nextMatch' | 'untrained' | 'trained', Measured>>

function measurePriors(variant: Variant, seconds: number, ageSnapshots: number): ByPrior {
  const game = makeArena(variant)
  const match = { seconds, ageSnapshots }
  const learning = new PriorTraining(game)
  measure(game, { ...match, learning, seed: TRAINING_SEED })
  return {
    firstMatch: measure(game, { ...match, learning: new PriorTraining(game) }),
    nextMatch: measure(game, { ...match, learning }),
    untrained: measure(game, match),
    trained: measure(makeArena(variant, true), match),
  }
}

export async function run(args: readonly string[]): Promise<void> {
  const { seconds } = readOptions(args, { seconds: option.number(30, 5, 3600) })
  heading(`Codec: ${PLAYERS} players, ${TICK_RATE} Hz simulation, ${SNAPSHOT_RATE} Hz snapshots, ${seconds} s each`)
  progress(
    'Players change direction every 0.25 to 1.2 s, turn at 1 rad/s (root mean square), press buttons, lose and gain health.',
  )
  progress('Counts whole frames as WebSocket payload. Every decoded integer is compared with the original.')
  progress('By default, the server learns a prior. Its bytes count, and so do the frames before it.')
  const all = {
    motion: measurePriors('motion', seconds, 1),
    linear: measurePriors('linear', seconds, 1),
    plain: measurePriors('plain', seconds, 1),
    motionOldBaseline: measurePriors('motion', seconds, OLD_SNAPSHOTS),
  }
  const uplink = measureUplink(makeArena('motion'), seconds)
  const peers = measurePeers(makeArena('motion'), seconds)
  const rows: readonly (readonly [string, ByPrior, goal?: number])[] = [
    ['motion', all.motion, GOALS.motion],
    ['linear', all.linear, GOALS.linear],
    ['plain', all.plain],
    ['motion, baseline 3 snapshots old', all.motionOldBaseline, GOALS.motionOldBaseline],
  ]
  table([
    ['B/s per client', 'default: first match', 'default: next match', 'untrained', 'trained'],
    ...rows.map(([name, { firstMatch, nextMatch, untrained, trained }, goal]) => [
      name,
      goal === undefined
        ? String(firstMatch.bytesPerClientPerSecond)
        : judged(firstMatch.bytesPerClientPerSecond, goal),
      ...[nextMatch, untrained, trained].map((measured) => String(measured.bytesPerClientPerSecond)),
    ]),
  ])
  table([
    ['default: first match', 'bits/entity', 'encode us', 'decode us', 'mismatches'],
    ...rows.map(([name, { firstMatch }]) => [
      name,
      firstMatch.bitsPerEntity.toFixed(2),
      firstMatch.encodeMicros.toFixed(1),
      firstMatch.decodeMicros.toFixed(1),
      String(firstMatch.mismatches),
    ]),
  ])
  table([
    ['for comparison', 'B/s'],
    ['uplink, 60 inputs a second', String(uplink.uplinkBytesPerSecond)],
    ['Float32 deltas, hand-written', String(peers.float32BytesPerSecond)],
    ['msgpackr maps', String(peers.msgpackrMapsBytesPerSecond)],
  ])
  const pick = (prior: keyof ByPrior, key: keyof Measured) =>
    Object.fromEntries(Object.entries(all).map(([name, byPrior]) => [name, byPrior[prior][key]]))
  const mismatches = Object.values(all)
    .flatMap((byPrior) => Object.values(byPrior))
    .reduce((sum, measured) => sum + measured.mismatches, uplink.mismatches)
  finish(args, {
    bytesPerClientPerSecond: pick('firstMatch', 'bytesPerClientPerSecond'),
    nextMatchBytesPerClientPerSecond: pick('nextMatch', 'bytesPerClientPerSecond'),
    untrainedBytesPerClientPerSecond: pick('untrained', 'bytesPerClientPerSecond'),
    trainedBytesPerClientPerSecond: pick('trained', 'bytesPerClientPerSecond'),
    uplinkBytesPerSecond: uplink.uplinkBytesPerSecond,
    bitsPerEntity: pick('firstMatch', 'bitsPerEntity'),
    encodeMicros: all.motion.firstMatch.encodeMicros,
    decodeMicros: all.motion.firstMatch.decodeMicros,
    mismatches,
    ...peers,
  })
  if (mismatches > 0) process.exitCode = 1
}
