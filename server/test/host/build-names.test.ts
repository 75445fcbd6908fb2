/** Tests that a single server keeps builds of one schema apart. */
import { expect, it } from 'vitest'
import { TestServer } from '../raw-client.ts'
import { FakeStream } from '../room/backup/standby-rig.ts'
import { walkerRules, walkers } from '../test-game.ts'

const serverOf = (build: string | undefined) => new TestServer({ ...walkers, build }, walkerRules)

it.each([
  ['one', 'one', undefined],
  ['one', undefined, undefined],
  [undefined, 'two', undefined],
  ['one', 'two', 'SCHEMA_MISMATCH'],
])('a server of the build %s answers a page of the build %s with the refusal %s', (ours, build, code) => {
  const server = serverOf(ours)
  const client = server.connect()
  client.hello(build === undefined ? {} : { build })
  server.run(100)
  expect(client.closed?.code).toBe(code)
  expect(client.welcome !== undefined).toBe(code === undefined)
})

it('a shard opens no copy of a match of another build, whether it comes from an owner or from a journal', () => {
  const owner = serverOf('one')
  const room = owner.host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby: new FakeStream() })
  const keyframe = room.backup.keyframe()
  expect(() => serverOf('two').host.runner.openReplica(keyframe)).toThrow('the room runs the build "one"')
  for (const build of ['one', undefined])
    expect(serverOf(build).host.runner.openReplica(keyframe).tick).toBe(keyframe.tick)
})
