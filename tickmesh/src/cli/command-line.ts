/** Reads the arguments of a command. */
import { parseArgs } from 'node:util'
import type { RoomOptions } from '../check/side-room.ts'
import { ProjectError } from '../project/project-error.ts'

interface Option {
  readonly type: 'string' | 'boolean'
  readonly short?: string
}

interface Arguments {
  readonly values: Readonly<Record<string, string | boolean | undefined>>
  readonly names: readonly string[]
}

/** Reads the options that a command knows, and at most `mostNames` other arguments. */
export function readArguments(
  args: readonly string[],
  options: Readonly<Record<string, Option>>,
  mostNames = 0,
  help = 'npx tickmesh help',
): Arguments {
  try {
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true })
    const extra = positionals[mostNames]
    if (extra !== undefined) throw new ProjectError(`"${extra}" is one argument too many.`)
    return { values: values as Arguments['values'], names: positionals }
  } catch (error) {
    if (error instanceof ProjectError || !(error instanceof Error)) throw error
    const [problem] = error.message.split(/\.\s/)
    throw new ProjectError(`${problem}. Run "${help}" to see all options.`)
  }
}

/** Reads a port: 0 to 65535. `name` says where the text comes from. */
export function readPort(text: string, name: string): number {
  const port = Number(text)
  if (/^\d{1,5}$/.test(text) && port < 65_536) return port
  throw new ProjectError(`${name} is "${text}", but a port is a number from 0 to 65535.`)
}

/** Reads a whole number from 1 to `most`, or returns `usual` if the option was not given. */
export function readCount(given: string | boolean | undefined, option: string, usual: number, most: number): number {
  if (given === undefined) return usual
  const value = Number(given)
  if (Number.isInteger(value) && value >= 1 && value <= most) return value
  throw new ProjectError(`${option} is "${given}", but must be a whole number from 1 to ${most}.`)
}

/** Reads `--room-options`: a JSON object, or a list of them. */
export function readRoomOptions(given: string | boolean | undefined): readonly RoomOptions[] {
  if (typeof given !== 'string') return []
  const list = [parseJson(given)].flat()
  if (list.every((one): one is RoomOptions => typeof one === 'object' && one !== null && !Array.isArray(one)))
    return list
  throw new ProjectError(
    `--room-options is ${given}, but must be a JSON object, or a list of them: '{"map":"desert"}'.`,
  )
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
