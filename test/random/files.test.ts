/** Recordings and crash files repeat the secret random numbers of their ticks. No file has a key. */

import { openJournal, Replay } from '@tickmesh/shared'
import { formerSecretSource, MAX_LOGGED_DRAWS } from '@tickmesh/shared/internal'
import { defineGame, int, press, SeededRandom } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { CrashReplay } from '../../server/src/dev/crash-replay.ts'
import { packCrash, unpackCrash } from '../../server/src/journal/crash-file.ts'
import { packHead, unpackHead } from '../../server/src/room/backup/keyframe-header.ts'
import { packNotes, unpackNotes } from '../../server/src/room/backup/state-change-codec.ts'
import { RoomKey } from '../../server/src/room/match/room-key.ts'
import { hostsRig } from '../restart/hosts-rig.ts'
import { diceGame } from './dice-game.ts'

const FAILED_TICK = 20

function recorder() {
  const chunks = []
  const record = () => ({ sink: { write: (bytes) => void chunks.push(bytes), end() {} }, startedAt: '' })
  return { record, bytes: () => new Uint8Array(Buffer.concat(chunks)) }
}

/** The rules and a die draw in each tick. The die throws in one. */
async function crashed(options = {}) {
  const { game, drawn } = diceGame({
    after({ tick }) {
      if (tick === FAILED_TICK) throw new Error('a mistake')
    },
  })
  const draw = (room) => void drawn.push({ id: 'rules', tick: room.tick, number: room.random() })
  const onCreate = (room) => void [room.spawn('die'), room.scheduleEvery('draw', 50)]
  const rig = hostsRig()
  const files = []
  const crashFolder = { keep: (_room, _cause, report) => files.push(unpackCrash(packCrash(report()), 'a file')) }
  const rules = { onCreate, timers: { draw } }
  const start = () => rig.start({ game, rules, crashFolder, development: false, rewindsRooms: true, ...options })
  start()
  await rig.player('ann', 'main', game)
  await rig.run(2_000)
  /** Returns what the match draws from the failed tick on. */
  async function replay(file) {
    rig.route().kill()
    rig.route().files.clear()
    drawn.length = 0
    const { keeper, host } = start()
    const crash = new CrashReplay(file, { host: () => host, database: undefined, timer: rig.timer, log() {} }, keeper)
    await rig.finish(crash.open())
    await rig.finish(crash.play())
    await rig.run(500)
    return drawn
  }
  return { rig, file: files[0], original: [...drawn], replay }
}

const numbersOf = (draws, isChosen) => draws.filter(({ tick }) => isChosen(tick)).map(({ number }) => number)

it('no recording, journal, copy, crash file or log line has a word of the key', async () => {
  const random = new SeededRandom(5)
  const words = []
  const entropy = () => words[words.push(random.uint32()) - 1]
  const { record, bytes } = recorder()
  const { rig, file } = await crashed({ entropy, record })
  const { host, files } = rig.route()
  const { backup, match } = host.runner.roomNamed('main')
  const isKeyAt = (at) =>
    new RoomKey(() => words[at++]).derive('x').bitsAt(0, 0, 0) === match.random.key.derive('x').bitsAt(0, 0, 0)
  const key = words.slice(words.findIndex((_, at) => isKeyAt(at))).slice(0, 8)
  const copies = [backup.keyframe('for-standby'), file.keyframe].flatMap(({ about, journal, session }) => [
    about,
    journal,
    session,
  ])
  const onDisk = [...files.values()].flatMap((entry) => Object.values(entry).flatMap(({ chunks }) => chunks))
  const stored = Buffer.concat([bytes(), ...copies, ...onDisk])
  const texts = JSON.stringify([rig.lines, file.failedTick])
  expect([key.length, bytes().length > 500, onDisk.length > 0]).toEqual([8, true, true])
  for (const word of key) {
    const littleEndian = Buffer.from(Uint32Array.of(word).buffer)
    expect([stored.includes(littleEndian), stored.includes(littleEndian.reverse())]).toEqual([false, false])
    for (const text of [`${word}`, `${word | 0}`, word.toString(16)]) expect(texts).not.toContain(text)
  }
})

describe('a crash file', () => {
  it('repeats the numbers of the failed tick, and tells none of a later tick', async () => {
    const { file, original, replay } = await crashed()
    const again = await replay(file)
    const failed = numbersOf(original, (tick) => tick === FAILED_TICK)
    expect(failed).toHaveLength(2)
    expect(numbersOf(again, (tick) => tick === FAILED_TICK)).toEqual(failed)
    const later = numbersOf(again, (tick) => tick > FAILED_TICK)
    expect(later.length).toBeGreaterThan(8)
    expect(original.filter(({ number }) => later.includes(number))).toEqual([])
  })

  it('of 0.9.0 repeats the failed tick with the old generators, and then leaves them', async () => {
    const { file, original, replay } = await crashed()
    const former = new SeededRandom(3)
    const about = packHead({ ...unpackHead(file.keyframe.about), secretSeed: 77 })
    const session = packNotes([...unpackNotes(file.keyframe.session), ['random', ...former.state()]])
    const failedTick = { ...file.failedTick, draws: undefined }
    const again = await replay({ ...file, failedTick, keyframe: { ...file.keyframe, about, session } })
    const { id } = original.find(({ id }) => id !== 'rules')
    const formerOf = (tick) => [former.next(), (formerSecretSource(77).bitsAt(tick, id, 0) >>> 0) / 2 ** 32]
    expect(numbersOf(again, (tick) => tick === FAILED_TICK)).toEqual(formerOf(FAILED_TICK))
    const next = numbersOf(again, (tick) => tick === FAILED_TICK + 1)
    expect(new Set([...next, ...formerOf(FAILED_TICK + 1)]).size).toBe(4)
  })
})

describe('a recording', () => {
  async function recorded(game, ms) {
    const { record, bytes } = recorder()
    const onJoin = (room, { seat }) => void room.spawn('die', { owner: seat })
    const lab = new Lab({ game, rules: { onJoin }, seed: 1, development: false, record })
    const client = await lab.join({ path: { rttMs: 0 } })
    await lab.run(ms / 2)
    client.press('roll')
    await lab.run(ms / 2)
    lab.host.close()
    return openJournal(bytes(), game)
  }

  it('computes its ticks again with their draws, also after a seek', async () => {
    const { game, drawn } = diceGame()
    const journal = await recorded(game, 3_000)
    const original = drawn.splice(0)
    const replay = new Replay(journal)
    while (replay.step());
    expect(journal.head).not.toHaveProperty('secretSeed')
    expect(drawn.length).toBeGreaterThan(40)
    expect(drawn.some(({ hasPress }) => hasPress)).toBe(true)
    expect(original).toEqual(expect.arrayContaining(drawn))
    const [first, last] = [drawn[0], drawn.at(-1)]
    for (const { tick, number } of [first, last]) {
      replay.seek(tick)
      expect(replay.world.byName.die.at(0).face).toBe(Math.floor(number * 2 ** 30))
    }
  })

  it('has the result of a tick that draws more than the log holds', async () => {
    const die = {
      fields: { face: int(0, 2 ** 30) },
      step(one, { roll }, ctx) {
        for (let n = 0; roll && !ctx.predicting && n <= MAX_LOGGED_DRAWS; n++)
          one.face = (ctx.secretRandom() * 2 ** 30) | 0
      },
    }
    const game = defineGame({ id: 'many', input: { roll: press() }, entities: { die } })
    const replay = new Replay(await recorded(game, 3_000))
    while (replay.step());
    expect(replay.world.byName.die.at(0).face).toBeGreaterThan(0)
  })
})
