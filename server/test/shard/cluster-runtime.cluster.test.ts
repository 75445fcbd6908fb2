/** Tests complete shards on loopback, with real sockets and timers. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { eventually } from '../../../scripts/rigs/eventually.ts'
import { endingsInBackground } from '../../../scripts/rigs/in-background.ts'
import { MembershipFile } from '../../src/cluster/net/membership-file.ts'
import { Ends, spawnShard, startShard, type TestShard } from '../cluster/net/serf-rig.ts'

const KEY = Buffer.alloc(32, 7).toString('base64')
const OTHER_KEY = Buffer.alloc(32, 8).toString('base64')
const ends = new Ends()
const inBackground = endingsInBackground()

afterEach(() => inBackground(ends.endAll()))

function names(shard: TestShard): string {
  const members = shard.status()?.views.view?.members ?? []
  return members
    .map(({ name }) => name)
    .sort()
    .join()
}

function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'tickmesh-view-'))
  ends.add(() => rmSync(path, { recursive: true, force: true }))
  return path
}

test('three shards with a key form one membership, get leases, find each other’s rooms, and notice when one leaves', {
  tags: ['long'],
}, async () => {
  const a = await startShard(ends, { name: 'a', keys: [KEY] })
  const b = await startShard(ends, { name: 'b', keys: [KEY], join: [a.address], found: 'join' })
  const c = await startShard(ends, {
    name: 'c',
    keys: [KEY],
    join: [`localhost:${a.address.split(':')[1]}`],
    found: 'join',
  })
  const all = [a, b, c]
  await eventually('one view of three', () => all.every((shard) => names(shard) === 'a,b,c'))
  await eventually('leases', () => all.every((shard) => shard.mayAct()))
  const made = await b.create({ id: 'room-1' })
  expect(['here', 'there']).toContain(made.kind)
  const found = await Promise.all(all.map((shard) => shard.locate('room-1')))
  expect(found.filter(({ kind }) => kind === 'here')).toHaveLength(1)
  expect(found.filter(({ kind }) => kind === 'there')).toHaveLength(2)
  expect(await a.locate('no-such-room')).toEqual({ kind: 'none' })
  await c.close()
  await eventually('a view of two', () => [a, b].every((shard) => names(shard) === 'a,b'))
  for (const shard of [a, b]) expect(shard.counts).toMatchObject({ undecryptable: 0, malformed: 0, dropped: 0 })
})

test('a process that is stopped for half a second stays a member, and a killed one is removed within two seconds', {
  tags: ['long'],
}, async () => {
  const a = await startShard(ends, { name: 'a', keys: [KEY] })
  const join = { keys: [KEY], join: [a.address], found: 'join' as const }
  const b = await startShard(ends, { ...join, name: 'b' })
  const { child } = await spawnShard(ends, { ...join, name: 'c' })
  await eventually('one view of three', () => [a, b].every((shard) => names(shard) === 'a,b,c'))
  const view = a.status()?.views.view?.number
  child.kill('SIGSTOP')
  await new Promise((resolve) => setTimeout(resolve, 500))
  child.kill('SIGCONT')
  await new Promise((resolve) => setTimeout(resolve, 500))
  expect(a.status()?.views.view?.number).toBe(view)
  const killedMs = performance.now()
  child.kill('SIGKILL')
  await eventually('a view of two', () => [a, b].every((shard) => names(shard) === 'a,b'))
  expect(performance.now() - killedMs).toBeLessThan(2_000)
  expect([a, b].every((shard) => shard.mayAct())).toBe(true)
})

test('a shard whose cluster code fails loses its lease at once, and starts again with a new shard id', {
  tags: ['long'],
}, async () => {
  const shardIds: string[] = []
  const lost: boolean[] = []
  let failNow = false
  const shard = await startShard(
    ends,
    { name: 'a' },
    {
      lifeEnded: (reason) => shardIds.push(reason),
      leaseChanged: (hasLease) => lost.push(!hasLease),
      breaks: () => failNow,
    },
  )
  await eventually('a lease', () => shard.mayAct())
  failNow = true
  await eventually('the end of a life', () => shardIds.length === 1)
  expect(shardIds).toEqual(['the cluster node failed. The shard joins again with a new id'])
  expect(lost.at(-1)).toBe(true)
  expect(shard.mayAct()).toBe(false)
  expect(await shard.locate('x')).toMatchObject({ kind: 'unknown' })
  failNow = false
  await eventually('a lease of the next life', () => shard.mayAct())
})

test('clusters with different names or different keys stay separate, and both sides say why', {
  tags: ['long'],
}, async () => {
  const said = { a: '', b: '', c: '' }
  const heard = (name: keyof typeof said) => ({
    note: (event: string, message: string) => {
      said[name] += `${event} ${message}\n`
    },
  })
  const a = await startShard(ends, { name: 'a', keys: [KEY] }, heard('a'))
  const join = { join: [a.address], found: 'alone' as const }
  const b = await startShard(ends, { name: 'b', keys: [KEY], cluster: 'other', ...join }, heard('b'))
  const c = await startShard(ends, { name: 'c', keys: [OTHER_KEY], ...join }, heard('c'))
  await eventually('all to be alone in their view', () => [a, b, c].every((shard) => shard.mayAct()))
  await eventually('the stranger to be counted', () => a.counts.undecryptable > 0)
  expect([a, b, c].map(names)).toEqual(['a', 'b', 'c'])
  await eventually('the stranger to say why', () => said.c.includes('Probably it has another key'))
  expect(said.c).toContain(`other-key ${a.address}`)
  await eventually('the other side to name its port', () => said.a.includes(`other-key ${c.address} sends messages`))
  await eventually('the other cluster to be named', () => said.b.includes('refused') && said.a.includes('refused'))
  expect(said.b).toMatch(/refused .*belongs to the cluster "serf-test"/)
  expect(said.a).toMatch(/refused .*belongs to the cluster "other", not to "serf-test"/)
  expect(a.status()?.gossip.members.map(({ name }) => name)).toEqual(['a'])
})

test('a shard with another key that may not start a cluster says that, and names no missing shards', {
  tags: ['long'],
}, async () => {
  const said: string[] = []
  const a = await startShard(ends, { name: 'a', keys: [KEY] })
  const b = await startShard(
    ends,
    { name: 'b', keys: [OTHER_KEY], join: [a.address], found: ['a', 'b', 'c'] },
    { note: (event, message) => said.push(`${event} ${message}`) },
  )
  const reason = `${a.address} cannot decrypt what this shard sends, so it has another key.`
  await eventually('the readiness check to say why', () => b.status()?.views.waitsFor?.startsWith(reason) === true)
  await eventually('the log to say why', () => said.some((line) => line.startsWith('waiting')))
  expect(said.filter((line) => line.startsWith('waiting'))).toEqual([expect.stringContaining(reason)])
  expect(said.join()).not.toMatch(/Missing|alone/)
})

test('a shard whose data folder is gone stays in its cluster, and says that it cannot save the membership', {
  tags: ['long'],
}, async () => {
  const dataDir = folder()
  const said: string[] = []
  const ended: string[] = []
  const a = await startShard(
    ends,
    { name: 'a', dataDir },
    { note: (event, message) => said.push(`${event} ${message}`), lifeEnded: (reason) => ended.push(reason) },
  )
  await eventually('a lease', () => a.mayAct())
  expect(a.counts.unsavedMs).toBe(0)
  rmSync(dataDir, { recursive: true })
  const b = await startShard(ends, { name: 'b', join: [a.address], found: 'join' })
  await eventually('one view of two', () => [a, b].every((shard) => names(shard) === 'a,b' && shard.mayAct()))
  expect(ended).toEqual([])
  expect(a.counts.unsavedMs).toBeGreaterThan(0)
  expect(said.filter((line) => line.startsWith('membership-unsaved'))).toEqual([
    expect.stringMatching(/ENOENT.* Matches continue\. The folder is gone\. Create or mount it again\./),
  ])
})

test('a restarted shard uses its saved membership to start with a higher generation', { tags: ['long'] }, async () => {
  const dataDir = folder()
  const first = await startShard(ends, { name: 'a', dataDir })
  await eventually('a lease', () => first.mayAct())
  const before = first.status()?.views.view?.generation ?? 0
  await first.close()
  const second = await startShard(ends, { name: 'a', dataDir })
  await eventually('a lease', () => second.mayAct())
  expect(second.status()?.views.view?.generation).toBeGreaterThan(before)
  expect(readdirSync(dataDir)).toEqual(['serf-test.view.json'])
})

test('after a restart of all shards, a named room is not created anew before the shard that may have its match is back', {
  tags: ['long'],
}, async () => {
  const dataDir = folder()
  new MembershipFile(dataDir, 'serf-test').write({ generation: 3, number: 4, voterNames: ['a', 'b', 'c'] })
  const found = ['a', 'b', 'c']
  const a = await startShard(ends, { name: 'a', dataDir, found })
  await startShard(ends, { name: 'b', join: [a.address], found })
  await eventually('a lease', () => a.mayAct())
  const early = await Promise.all([a.create({ id: 'main' }), a.locate('main')])
  expect(early.map((answer) => (answer.kind === 'unknown' ? answer.why : answer.kind))).toEqual([
    expect.stringContaining('may have the match'),
    expect.stringContaining('may have the match'),
  ])
  expect(['here', 'there']).toContain((await a.create({})).kind)
  await startShard(ends, { name: 'c', join: [a.address], found })
  await eventually('one view of three', () => names(a) === 'a,b,c')
  await eventually('the room', async () => ['here', 'there'].includes((await a.create({ id: 'main' })).kind))
})

test('the membership file holds what was written last, and a damaged one throws an error', () => {
  const dataDir = folder()
  const file = new MembershipFile(dataDir, 'c')
  expect(file.read()).toBeUndefined()
  const memory = { generation: 3, number: 4, voterNames: ['a', 'b'] }
  file.write({ ...memory, number: 2 })
  file.write(memory)
  expect(new MembershipFile(dataDir, 'c').read()).toEqual(memory)
  const path = join(dataDir, 'c.view.json')
  for (const damaged of ['', readFileSync(path, 'utf8').slice(0, 20), '{"generation":-1,"number":1,"voterNames":[]}']) {
    writeFileSync(path, damaged)
    expect(() => file.read()).toThrow(/damaged/)
  }
})
