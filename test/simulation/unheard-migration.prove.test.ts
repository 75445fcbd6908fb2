/** A match migrates and ends, while its old owner hears no answer, and so keeps its copy. */
import { expect, it } from 'vitest'
import { closeRoom } from './src/game/feature-context.ts'
import type { Machine } from './src/machine.ts'
import { type RunSettings, runSimulation } from './src/run.ts'

const ROOM = 'match-1'
const LOOK_MS = 0.05

it.each([
  ['all shards on a disk', ['shared-disk'], true],
  ['its new owner on a shared disk', ['shared-disk'], false],
  ['its new owner with a standby', [], false],
] as const)('an ended match does not return after a crash of %s', async (_, features, crashesAll) => {
  let hasCrashed = false
  const script: RunSettings['script'] = ({ time, network, machines, play: { stage } }) => {
    const owner = () => machines.find(({ process }) => process?.played.running.has(ROOM))
    const isStopped = () => owner() === undefined
    const hasEnded = () => stage.matches.of(ROOM)?.over === 'ended'
    const when = (isSo: () => boolean, run: () => void): void =>
      isSo() ? run() : network.after(LOOK_MS, () => when(isSo, run))
    const moveTo = ({ process }: Machine) =>
      owner()?.accept(({ node }, nowMs) => node.moves.move(ROOM, process?.shardId ?? '', nowMs, () => {}))

    function crash(target: Machine): void {
      for (const machine of crashesAll ? machines.filter(({ listens }) => listens) : [target]) {
        machine.crash('crashes')
        network.after(500, () => machine.start())
      }
      network.loss = undefined
      hasCrashed = true
    }

    function moveUnheard(source: Machine, target: Machine): void {
      moveTo(target)
      when(isStopped, () => {
        network.loss = (from, to, lane) => (from === target && to === source && lane === 'datagram' ? 1 : undefined)
        network.after(400, () => closeRoom(stage, ROOM))
        when(hasEnded, () => network.after(10, () => crash(target)))
      })
    }

    time.at(4_000, () => {
      // The room returns to its first owner, its coordinator, so the report of its end dies with that shard.
      const target = owner()
      const source = machines.find((machine) => machine !== target)
      if (source === undefined || target === undefined) return
      moveTo(source)
      time.at(6_000, () => moveUnheard(source, target))
    })
  }
  const result = await runSimulation({ seed: 1, shards: 3, minutes: 0.3, faults: [], features, script })
  expect([result.violations, result.setBacks, hasCrashed], result.lastEvents.join('\n')).toEqual([[], 0, true])
})
