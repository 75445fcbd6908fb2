/** `tickmesh start --shards` with the same command on several machines, each in a network namespace. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { describe, expect, it, onTestFinished } from 'vitest'
import { findServer, serverEnvironment } from '../../scripts/install/servers.mjs'
import { hasNamespaces, machinesRig, PATIENCE, SWITCH_ADDRESS } from './machines/machines-rig.ts'

const JOIN = '--join 10.78.0.1,10.78.0.2,10.78.0.3'
const etcd = findServer('etcd')

describe.skipIf(!hasNamespaces())('machines in network namespaces', { timeout: 600_000 }, () => {
  it('spread the votes so that any one of three may die, and lose no match when the first does', async () => {
    // With four shards, the first two machines could take all seven votes before the third starts.
    const command = `tickmesh start --shards 4 ${JOIN}`
    const { machines, whole, fill, playThrough } = await machinesRig()
    const [a, b, c] = machines
    await a.start(command, 4)
    await b.start(command, 4)
    await whole([a, b], 4)
    await c.start(command, 4)
    await whole(machines, 4)
    await fill(a, [a, b])
    await whole(machines, 4)
    for (const machine of machines)
      await expect.poll(() => machine.metric('tickmesh_cluster_zones_critical'), PATIENCE).toEqual([0, 0, 0, 0])
    await playThrough(() => a.die().then(() => whole([b, c], 4)))
    a.setCable('up')
    await playThrough(() => a.start(command, 4).then(() => whole(machines, 4)))
  })

  it('found one cluster across a partition, and keep their matches through a crash, a deploy and a stop', async () => {
    const command = `tickmesh start --shards 2 ${JOIN}`
    const { machines, whole, fill, playThrough } = await machinesRig()
    const [a, b, c] = machines
    a.setCable('down')
    for (const machine of [a, c, b]) await machine.start(command, 2)
    await whole([b, c], 2)
    await expect.poll(() => a.supervisor.text(), PATIENCE).toContain('Missing: 10.78.0.2:7946, 10.78.0.3:7946')
    expect(a.supervisor.text()).not.toContain('The game is at')
    a.setCable('up')
    await whole(machines, 2)
    await fill(a, [b, c])
    await whole(machines, 2)
    await playThrough(async () => {
      process.kill(a.shardPids[0] ?? Number.NaN, 'SIGKILL')
      await a.supervisor.prints(/has ended with SIGKILL.*runs as process/s)
      await whole(machines, 2)
    })
    await fill(a, [a])
    await playThrough(async () => {
      a.supervisor.process.kill('SIGHUP')
      await a.supervisor.prints(/roll-done/)
      await whole(machines, 2)
    })
    await fill(a, [a])
    await playThrough(async () => {
      a.supervisor.process.kill('SIGTERM')
      expect(await a.supervisor.exited).toBe(0)
      await whole([b, c], 2)
    })
    // The data folders must lead to a new cluster after a power cut of all machines.
    await Promise.all([b.die(), c.die()])
    for (const machine of [c, b]) {
      machine.setCable('up')
      await machine.start(command, 2)
    }
    await whole([b, c], 2)
  })

  it.skipIf(etcd === undefined)('find each other through etcd, with which one of two may die', async () => {
    const { machines, switchPid, whole, fill, playThrough } = await machinesRig()
    const [a, b, unused] = machines
    const url = `http://${SWITCH_ADDRESS}:2379`
    const flags = [
      `--data-dir=${unused.project.folder}/etcd`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
    ]
    const store = spawn('nsenter', ['--target', String(switchPid), '--net', etcd ?? '', ...flags], {
      stdio: 'ignore',
      env: serverEnvironment(),
    })
    const ended = once(store, 'exit')
    onTestFinished(async () => void (store.kill('SIGKILL') && (await ended)))
    const command = `tickmesh start --shards 2 --authority etcd://${SWITCH_ADDRESS}/game`
    await Promise.all([a.start(command, 2), b.start(command, 2)])
    await whole([a, b], 2)
    await expect.poll(() => b.metric('tickmesh_cluster_authority_can_vote'), PATIENCE).toEqual([1, 1])
    await fill(a, [a, b])
    await whole([a, b], 2)
    await playThrough(() => a.die().then(() => whole([b], 2)))
  })
})
