/** Reads commands for `tickmesh cluster`: single keys in a terminal, else lines from the standard input. */

import { resolve } from 'node:path'
import { createInterface, emitKeypressEvents } from 'node:readline'
import { type Build, dropBuild } from '../../supervisor/build-copies.ts'
import type { ShardProcess } from '../../supervisor/shard-process.ts'
import type { Supervisor } from '../../supervisor/supervisor.ts'

export const KEYS_HELP = 'k kill   f freeze   d drain   s start   a add   r roll   n new build   q quit'

const VERBS: Readonly<Record<string, string>> = {
  k: 'kill',
  f: 'freeze',
  d: 'drain',
  s: 'start',
  a: 'add',
  r: 'roll',
  g: 'region',
  q: 'quit',
}
const HELP =
  'kill, freeze, drain, start (each with the number of a shard), add, roll (restarts all shards in turn, with the newest build or that of a folder), show, quit'
const MAX_DIGITS = 2

export interface Commands {
  /** The shard to which the next key applies: `2` is the second one. Empty if no shard was chosen. */
  readonly chosen: string
  /** What the user has typed of the folder of a new build. Undefined unless `n` has asked for a folder. */
  readonly folder: string | undefined
}

/** Calls `order` with a command and a shard's number, or a folder. `exists` tells whether there is a shard with the given number. */
export function listen(order: (verb: string, shard: string) => void, exists: (shard: string) => boolean): Commands {
  const commands: { chosen: string; folder: string | undefined } = { chosen: '', folder: undefined }
  const { stdin } = process
  if (stdin.isTTY !== true) {
    createInterface({ input: stdin }).on('line', (line) => {
      const [verb = ''] = line.trim().split(/\s+/)
      if (verb !== '') order(verb, line.trim().slice(verb.length).trim())
    })
    return commands
  }
  emitKeypressEvents(stdin)
  stdin.setRawMode(true)
  stdin.on('keypress', (text: string | undefined, key: { name?: string; ctrl?: boolean; sequence?: string }) => {
    const pressed = key.sequence ?? ''
    const verb = VERBS[pressed]
    if (key.ctrl === true && key.name === 'c') order('quit', '')
    else if (commands.folder !== undefined) {
      const { folder } = commands
      const isEntered = key.name === 'return' || key.name === 'enter'
      if (isEntered || key.name === 'escape') commands.folder = undefined
      else commands.folder = key.name === 'backspace' ? folder.slice(0, -1) : folder + (text ?? '')
      if (isEntered && folder !== '') order('roll', folder)
    } else if (pressed === 'n') commands.folder = ''
    else if (/^\d$/.test(pressed)) {
      // Pressing 1, then 2 chooses shard 12, if there is one.
      const both = commands.chosen + pressed
      commands.chosen = both.length <= MAX_DIGITS && exists(both) ? both : exists(pressed) ? pressed : ''
    } else if (verb !== undefined) order(verb, verb === 'roll' || verb === 'region' ? '' : commands.chosen)
  })
  return commands
}

/** Returns the build of the game in a folder. Rejects if there is none. */
export type FindBuild = (folder: string) => Promise<Build>

/** Resolves with the answer for the user. */
export async function carryOut(
  supervisor: Supervisor,
  findBuild: FindBuild,
  verb: string,
  argument: string,
): Promise<string> {
  if (verb === 'add') {
    const added = supervisor.add()
    return added === undefined
      ? 'The cluster has the maximum number of shards. Start a stopped one instead.'
      : `shard-${added} starts.`
  }
  if (verb === 'roll') return await roll(supervisor, findBuild, argument)
  if (!Object.hasOwn(ORDERS, verb)) return `"${verb}" is no command. Use one of these: ${HELP}.`
  const shard = supervisor.find(argument)
  if (shard === undefined)
    return argument === ''
      ? `Which shard? Type its number, then ${verb}.`
      : `There is no shard ${argument}. Use a number from the table.`
  return ORDERS[verb]?.(supervisor, shard) ?? ''
}

async function roll(supervisor: Supervisor, findBuild: FindBuild, typed: string): Promise<string> {
  // npm sets INIT_CWD to the folder in which the user typed the command.
  const build = await findBuild(typed === '' ? supervisor.build.folder : resolve(process.env.INIT_CWD ?? '', typed))
  if (supervisor.roll(build)) return `Restarting all shards with the build in ${build.folder}, one after another.`
  dropBuild(build)
  return 'The shards are being restarted already. Wait until that is done.'
}

const ORDERS: Readonly<Record<string, (supervisor: Supervisor, shard: ShardProcess) => string>> = {
  kill(supervisor, shard) {
    if (shard.isGone) return `${shard.name} is not running, so it cannot be killed.`
    supervisor.kill(shard)
    return `${shard.name} was killed.`
  },
  freeze(_, shard) {
    if (process.platform === 'win32') return 'Node cannot freeze a process on Windows. Kill the shard, or use WSL.'
    if (shard.isGone) return `${shard.name} is not running. Start it first.`
    shard.toggleFreeze()
    return shard.state === 'frozen'
      ? `${shard.name} is frozen. Freeze it again to let it continue.`
      : `${shard.name} continues.`
  },
  drain(supervisor, shard) {
    const { name, state } = shard
    if (state === 'frozen')
      return `${name} is frozen and gets no messages. Freeze it again to let it continue, then drain it.`
    if (state !== 'running') return `${name} is ${state}, so it cannot be drained.`
    void supervisor.drain(shard)
    return `${name} is draining: its matches move to other shards, then it stops.`
  },
  start(supervisor, shard) {
    if (!shard.isGone) return `${shard.name} is ${shard.state}, so it cannot be started.`
    supervisor.restart(shard)
    return `${shard.name} starts.`
  },
}
