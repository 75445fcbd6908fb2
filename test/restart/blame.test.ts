/** Blame for a crash belongs to one match, or to one effect. In virtual time. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { expect, it, onTestFinished } from 'vitest'
import { CrashCountFile, parseServerFile } from '../../server/src/journal/crash-count-file.ts'
import { goldRig } from './gold-rig.ts'

/** A host that restarts the process. The effect `poison` exits it, and so does a tick while `bugs.exits` is set. */
function crashing() {
  const servers = []
  const exit = () => servers.at(-1).exit()
  const gold = goldRig()
  const { rig, rules, bugs } = gold
  Object.assign(rules, { effects: { ...rules.effects, poison: exit }, onTick: () => bugs.exits && exit() })
  servers.push(gold.start())
  async function run(ms) {
    for (let leftMs = ms; leftMs > 0;) {
      leftMs -= await rig.run(leftMs, () => !servers.at(-1).isAlive)
      if (servers.at(-1).isAlive) continue
      bugs.exits = false
      servers.push(gold.start())
      void servers.at(-1).keeper.resumeStored()
    }
  }
  const room = () => servers.at(-1).host.rooms.get('den')
  const parked = () => rig.lines.filter(({ message }) => message.includes('has crashed the server')).length
  return { ...gold, run, room, parked, crashes: () => servers.length - 1 }
}

it('a later match in the same room is not blamed for the crash of an earlier one', async () => {
  const { run, enter, bugs, calls, banked, crashes } = crashing()
  for (const name of ['ann', 'bob']) {
    await (await enter(name)).ask('sell')
    bugs.exits = true
    await run(4_000)
  }
  expect([crashes(), calls.filter((name) => name === 'onLeave').length, banked()]).toEqual([2, 2, 200])
})

it('an effect that exits the process is parked, and its match plays on', async () => {
  const { run, enter, room, parked, banked, crashes } = crashing()
  const ann = await enter('ann')
  room().call(() => room().effect('poison'))
  await run(3_000)
  await ann.ask('sell')
  expect([crashes(), parked(), banked(), await ann.ask('look')]).toEqual([1, 1, 10, { gold: 90 }])
})

it('two such effects of an ended match do not take turns, and it is saved and paid', { tags: ['long'] }, async () => {
  const { run, enter, room, rules, bagOf, banked, crashes } = crashing()
  rules.onDispose = (own) => own.id === 'den' && [1, 2].map((n) => own.effect('poison', n))
  await enter('ann')
  room().call(() => room().close())
  await run(50_000)
  expect([crashes(), await bagOf('ann'), banked()]).toEqual([2, 0, 100])
})

it('a match that keeps queueing such effects ends with its saves', { tags: ['long'] }, async () => {
  const { run, enter, rules, bagOf, crashes } = crashing()
  const ann = await enter('ann')
  await ann.ask('stash')
  Object.assign(rules, { onTick: (room) => room.id === 'den' && room.effect('poison'), onLeave() {} })
  await run(15_000)
  expect([crashes(), ann.client.open, await bagOf('ann')]).toEqual([3, false, 99])
})

it.each(['c', undefined])('a note that 0.7.0 has left on disk still blames its room, with the code %s', (code) => {
  const third = code ? '=c 5' : ''
  const dir = mkdtempSync(`${tmpdir()}/tickmesh-note-`)
  const open = () => {
    const file = new CrashCountFile(dir)
    onTestFinished(() => file.close())
    return file.read({ nowMs: () => 0, wakeAt: () => () => {} }, code).crashes
  }
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const text = () => readFileSync(`${dir}/server`, 'utf8')
  writeFileSync(`${dir}/server`, `v 2 den\n\n${third}\n`)
  const guard = open()
  expect([guard.crashOf('den/0000002a')?.kind, guard.isBlamed('den/0000002a/7/0')]).toEqual(['blamed', false])
  guard.start()
  guard.running('den/0000002a')
  expect(text().split('\n').slice(0, 3)).toEqual(['v 2 den', '?den', third])
  expect(parseServerFile(text()).culprits).toEqual(['den', 'den/0000002a'])
  guard.running()
  // 0.7.0 overwrites the first three lines in place.
  expect(parseServerFile(text().replace('v 2', 'v 3')).culprits).toBeUndefined()
})
