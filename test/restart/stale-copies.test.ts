/** Which journals of a running cluster's own generation resume. Each shard runs another version, so no room has a standby. */
import { defineGame } from 'tickmesh'
import { expect, it } from 'vitest'
import { RestartRig } from '../../server/test/cluster/hosting/restart-rig.ts'

const versionOf = (build) => ({
  game: defineGame({ id: 'den', build, tickRate: 10, input: {}, entities: {} }),
  rules: { upgrade: true },
})

it.each([
  ['resumes a room that was lost with that owner', 'den', 0, true],
  ['is dropped if the room has had a later owner', 'den', 1, false],
  ['is dropped if the cluster does not miss the room', 'ended', 0, false],
])('a journal %s', (_, id, ownersSince, resumes) => {
  const rig = new RestartRig(0, ['a', 'b', 'c'].map(versionOf))
  rig.run(4_000)
  rig.ask(0, 'den', [])
  rig.run(1_000)
  const owner = rig.shards.find(({ rooms }) => rooms.epochOf('den') !== undefined)
  const other = rig.shards.find((shard) => shard !== owner)
  const keyframe = structuredClone(owner.server.host.runner.roomNamed('den').backup.keyframe('for-restart'))
  const last = owner.rooms.epochOf('den')
  const claim = { id, epoch: { ...last, k: last.k - ownersSince }, tick: keyframe.tick }
  other.journals.stored.set(id, { claim, journal: { keyframe, records: [] } })
  owner.kill()
  rig.run(5_000)
  expect([other.rooms.epochOf(id) !== undefined, other.journals.found]).toEqual([resumes, []])
})
