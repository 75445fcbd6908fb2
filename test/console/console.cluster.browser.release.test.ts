/** Does each task of an operator in Chromium: in each way to run a game, on `quest` and on `strike`, which is in 3D. */
import { describe } from 'vitest'
import { findServer } from '../../scripts/install/servers.mjs'
import { actionTasks } from './action-tasks.ts'
import { characterTasks } from './character-tasks.ts'
import { effectTasks } from './effect-tasks.ts'
import { phoneTasks } from './phone-tasks.ts'
import { playerTasks } from './player-tasks.ts'
import { pastTasks } from './replay-buffer-tasks.ts'
import { ConsoleRig, type Starter, type Way } from './rig.ts'
import { roomTasks } from './room-tasks.ts'
import { shellTasks } from './shell-tasks.ts'

const TASKS: Record<string, (rig: ConsoleRig) => void> = {
  shell: shellTasks,
  room: roomTasks,
  players: playerTasks,
  actions: actionTasks,
  past: pastTasks,
  character: characterTasks,
  effects: effectTasks,
}

const SETUPS: readonly (readonly [Starter, Way])[] = [
  ['quest', findServer('postgres') === undefined ? 'two shards' : 'two shards on PostgreSQL'],
  ['quest', 'dev'],
  ['strike', 'one server'],
]

describe.each(SETUPS)('%s, %s,', (starter, way) => {
  const rig = new ConsoleRig(starter, way)
  // The shell shows nothing of a game's world.
  for (const [name, tasks] of Object.entries(TASKS))
    if (starter === 'quest' || name !== 'shell') describe(`${name}:`, () => tasks(rig))
  if (way.startsWith('two shards')) describe('phone:', () => phoneTasks(rig))
})
