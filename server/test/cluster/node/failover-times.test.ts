/**
 * Tests how long it takes until another shard continues a room whose owner has died. The network is simulated, with a
 * delay of 0.3 ms. Most of the time should be the wait until the lease of the dead shard has ended.
 */
import { describe, expect, it } from 'vitest'
import { rounds } from '../../../../scripts/rigs/rounds.ts'
import { LEASE_TIMES } from '../../../src/cluster/membership/default-timeouts.ts'
import { type Death, dies, runnersOf, runningRoom } from './owner-dies.ts'

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8].slice(0, rounds(3, 8))
/** How long a dead shard's rooms must wait for a new owner, counted from the shard's last lease grant. */
const REST_MS = LEASE_TIMES.clockBound * LEASE_TIMES.leaseMs

function failover(shards: number, seed: number, death: Death) {
  const { rig, owner } = runningRoom(shards, seed)
  let grantMs = Number.NaN
  rig.onSend = (sent, to) => {
    if (to === owner && owner.isUp && 'body' in sent && (sent.body as { granted?: boolean }).granted === true)
      grantMs = rig.nowMs
  }
  rig.run(500)
  const diedMs = rig.nowMs
  dies(rig, owner, death)
  rig.until(() => runnersOf(rig).length > 0)
  expect(runnersOf(rig)).toHaveLength(1)
  const tookOverMs = runnersOf(rig)[0]?.tookOverMs ?? Number.NaN
  return { tookMs: tookOverMs - diedMs, afterGrantMs: tookOverMs - grantMs }
}

describe('continuing a room after its owner has died', () => {
  it('takes less than 60 ms if a supervisor saw the process end, with three and with five shards', {
    tags: ['long'],
  }, () => {
    for (const shards of [3, 5])
      for (const seed of SEEDS) expect(failover(shards, seed, 'proven').tookMs).toBeLessThan(60)
  })

  it('takes less than 60 ms if the supervisor tells only one shard', () => {
    for (const seed of SEEDS) expect(failover(3, seed, 'proven to one').tookMs).toBeLessThan(60)
  })

  it('takes until leases have ended, and less than 80 ms more, if connections are refused', () => {
    for (const seed of SEEDS) {
      const { afterGrantMs } = failover(3, seed, 'refused')
      expect(afterGrantMs).toBeGreaterThanOrEqual(REST_MS)
      expect(afterGrantMs).toBeLessThan(REST_MS + 80)
    }
  })

  it('takes less than 2.4 s if the owner stalls and no connection is refused', () => {
    for (const seed of SEEDS) {
      const { tookMs, afterGrantMs } = failover(3, seed, 'frozen')
      expect(tookMs).toBeLessThan(2_400)
      expect(afterGrantMs).toBeGreaterThanOrEqual(REST_MS)
    }
  })
})
