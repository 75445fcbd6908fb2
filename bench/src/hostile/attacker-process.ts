/**
 * The child process that runs the attackers. It has the lowest priority. Otherwise the attackers would slow the server
 * down just by using the CPU.
 */

import { constants, setPriority } from 'node:os'
import { stopwatch } from '../cpu-time.ts'
import { answerParent, setupFromParent } from '../parent.ts'
import { AttackRunPlayers } from './attack-run-players.ts'
import { attackNamed } from './attacks.ts'
import type { AttackerSetup } from './messages.ts'

const setup = setupFromParent<AttackerSetup>()
setPriority(constants.priority.PRIORITY_LOW)
const { port, path, intensity, seed } = setup
const crew = new AttackRunPlayers({ port, path }, setup.attacks.map(attackNamed), intensity, seed)
let spent = stopwatch()

const calls = answerParent({
  start() {
    spent = stopwatch()
    crew.fight()
  },
  /** Ends the attack, and returns what it has cost this process. */
  async rest() {
    const measured = spent()
    await crew.rest()
    return measured
  },
  outcomes: () => crew.outcomes,
})

export type Attackers = typeof calls
