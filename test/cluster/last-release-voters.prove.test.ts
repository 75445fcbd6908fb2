/** Runs the membership protocol of the last release beside today's, in virtual time, while voters change zones. */
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import type { MembershipProtocol } from '../../server/src/cluster/consensus/protocol.ts'
import { Rig } from '../../server/test/cluster/membership/rig.ts'
import { folderOfRelease, hasLastRelease, LAST_RELEASE } from './last-release/peers.ts'

/** One shard for each letter, which names its zone. Capital letters run the last release, and `-` does so without a zone. */
async function started(shards: string): Promise<Rig> {
  const path = join(folderOfRelease(LAST_RELEASE), 'server/src/cluster/consensus/protocol.ts')
  const old: { MembershipProtocol: typeof MembershipProtocol } = await import(path)
  const rig = new Rig()
  for (const [at, letter] of [...shards].entries()) {
    const zone = letter === '-' ? '' : letter.toLowerCase()
    const options = letter === zone ? { zone } : { zone, Protocol: old.MembershipProtocol }
    const { membership } = rig.add(`m${at}`, { kind: at === 0 ? 'alone' : 'join' }, options)
    rig.until(() => membership.view !== undefined)
  }
  rig.run(5_000)
  return rig
}

describe.skipIf(!hasLastRelease)('beside shards of the last release', () => {
  it.each(['aAAABBBBCCCC', 'AaAaBbBbCcCc', 'aAAABC', 'AaaaBc'])(
    'the voters spread, come to rest, and survive the loss of the first zone: %s',
    async (shards) => {
      const rig = await started(shards)
      const memberships = rig.decided.size
      rig.run(10_000)
      expect(rig.decided.size).toBe(memberships)
      expect(rig.machines.every((machine) => rig.holds(machine))).toBe(true)
      for (const machine of rig.machines) if (machine.zone === 'a') rig.crash(machine)
      const left = rig.machines.filter(({ zone }) => zone !== 'a')
      rig.until(() => left.every((one) => one.membership.view?.members.length === left.length && rig.holds(one)), 5_000)
    },
  )

  it('all of a few members stay voters while some have no zone', async () => {
    const rig = await started('----ab')
    expect(rig.at(5).membership.view?.voters).toHaveLength(6)
  })
})
